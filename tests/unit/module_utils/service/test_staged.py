"""A staged generation starts without the options that created it."""

from __future__ import annotations

import pytest
from ansible_collections.horaedb.cluster.plugins.module_utils.service.run import activate
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused

from tests.unit.helpers.daemon_fakes import converge, options

RESTART = options(state="restarted", ready=None, binary=None, configs=[], unit=None, files=[], links=[], environment={})


@pytest.mark.parametrize(("config", "starts"), [("a = 2\n", True), ("crash\n", False)])
def test_a_staged_generation_is_started_or_rolled_back(host, config, starts):
    former = converge(host, options(ready=None))["generation"]
    staged = converge(host, options(config, state="staged", ready=None))["generation"]
    assert host.systemd.running == former
    result = activate(host, RESTART, staged)
    assert (result["restarted"], result["current"], host.systemd.running) == ((True, staged, staged) if starts else (False, former, former))
    assert not converge(host, options(config if starts else "a = 1\n", ready=None))["changed"]


def test_staging_starts_nothing_and_a_missing_generation_is_refused(host):
    assert converge(host, options(state="staged", ready=None))["running"] is None
    with pytest.raises(Refused, match="has no generation missing"):
        activate(host, RESTART, "missing")


def test_an_older_generation_needs_the_operators_consent(host):
    older, newer = (converge(host, options(config, state="restarted", ready=None))["generation"] for config in ("a = 1", "a = 2"))
    for generation, version in ((older, "1.0.0"), (newer, "2.0.0")):
        host.file("/opt/tiny/generations/%s/manifest.json" % generation).write_text('{"version": "%s"}' % version)
    with pytest.raises(Refused, match="horaedb_cluster_allow_downgrade=true"):
        activate(host, RESTART, older)
    assert activate(host, {**RESTART, "downgrade": True}, older)["restarted"]


@pytest.mark.parametrize(
    ("change", "parts"),
    [
        ({}, []),
        ({"config": "a = 2\n"}, ["configuration"]),
        ({"environment": {}}, ["configuration"]),
        ({"program": "program 2"}, ["program"]),
        ({"program": "program 2", "config": "a = 2\n"}, ["program", "configuration"]),
    ],
)
def test_check_mode_names_the_parts_that_differ(host, change, parts):
    converge(host, options(ready=None))
    assert converge(host, options(ready=None, **change), check_mode=True)["differs"] == parts
