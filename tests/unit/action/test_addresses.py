"""The same inventory gives the same files, however it is written."""

import json
import pathlib
import tempfile

import yaml
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from tests.unit.action.playbook_runner import GROUPS, Play, ansible, hosts, topology_check_task

RENDER = """
- hosts: all
  gather_facts: false
  tasks:
    - {horaedb.cluster.topology_check: {live: false}, register: preflight_result}
    - delegate_to: localhost
      ansible.builtin.copy:
        dest: "{{ playbook_dir }}/rendered"
        content: |
          {% set topology = preflight_result.topology %}
          {{ topology }} {{ preflight_result.monitoring }}
          {% for host in groups.horaemeta | sort %}{{ topology | horaedb.cluster.horaemeta_config(host) | horaedb.cluster.to_toml }}{% endfor %}
          {% for host in groups.horaedb | sort %}{{ topology | horaedb.cluster.horaedb_config(host, horaedb_settings) | horaedb.cluster.to_toml }}{% endfor %}
"""
SETTINGS = [("logger", {"level": "warn"}), ("limiter", {"write_block_list": ["a"]})]


def render(groups, variable, is_ini, values, first):
    """Return the model, from which the proxy's and the keepers' files follow, and the daemons' files."""
    by_group = {group: {"h%d" % number: "192.0.2.%d" % number for number in numbers} for group, numbers in groups.items()}
    if is_ini:
        text = "".join("[%s]\n" % group + "".join("%s %s=%s\n" % (host, variable, address) for host, address in names.items()) for group, names in by_group.items())
    else:
        text = json.dumps({group: {"hosts": {host: {variable: address} for host, address in names.items()}} for group, names in by_group.items()})
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "hosts").write_text(text)
        (folder / "play.yml").write_text(RENDER)
        run = ansible(folder, "playbook", "-i", "hosts", "play.yml", "--limit", "h%d" % first, "-e", json.dumps({"horaedb_settings": dict(values)}))
        assert run.returncode == 0, run.stdout + run.stderr
        return (folder / "rendered").read_text().replace("'has_ssh_address': True", "'has_ssh_address': False")


@settings(max_examples=5, phases=[Phase.generate])
@given(st.permutations(range(1, 13)), st.integers(0, 3), st.sampled_from(["ansible_ssh_host", "ansible_host"]), st.booleans(), st.data())
def test_the_files_depend_on_no_format_order_or_first_host(numbers, overlap, variable, is_ini, data):
    groups = {"horaemeta": numbers[:3], "horaedb": numbers[3 - overlap : 6], "monitoring": numbers[6:8]}
    shuffled = {group: data.draw(st.permutations(groups[group][::-1])) for group in data.draw(st.permutations(list(groups)))}
    first = data.draw(st.sampled_from(numbers[1:6]))
    assert render(shuffled, variable, is_ini, SETTINGS[::-1], first) == render(groups, "ansible_host", False, SETTINGS, numbers[0])


def test_choices_may_have_any_letter_case(tmp_path):
    play = Play(tmp_path)
    variables = {"horaemeta_topology_type": "STATIC", "horaedb_install_method": "Binary", "horaedb_binary": "/bin/true", "horaemeta_binary": "/bin/true"}
    run = play(GROUPS, [{"hosts": "m1", "tasks": [topology_check_task(variables=True), play.save_task("checked")]}], **variables)
    assert run.code == 0 and run.results["m1"]["topology"]["topology_type"] == "static", run.text


def test_a_failing_expression_names_the_way_out(tmp_path):
    receivers = [{"name": "chat", "slack_configs": [{"title": "{{ .Status }}"}]}]
    run = Play(tmp_path)(GROUPS, [{"hosts": "m1", "tasks": [topology_check_task()]}], horaedb_address="{{ ansible_facts.eth1.ipv4.address }}", horaedb_monitoring_receivers=receivers)
    run.refused(("horaedb_address", "horaedb.cluster.addresses"), ("horaedb_monitoring_receivers", "!unsafe"))


def test_the_address_of_an_interface_is_written_once(tmp_path):
    Play(tmp_path)({"horaedb": hosts(21, "d1")}, [{"hosts": "all"}])

    def run(interface):
        return ansible(tmp_path, "playbook", "-i", "inventory.yml", "horaedb.cluster.addresses", "-e", "horaedb_cluster_interface=" + interface).stdout

    assert "an interface of d1" in run("missing")
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "host_vars/d1.yml").touch()
    assert "would hide" in run("lo")
    (tmp_path / "host_vars/d1.yml").unlink()
    assert "changed=2" in run("lo") and "changed=0" in run("lo")
    assert yaml.safe_load((tmp_path / "host_vars/d1/horaedb_address.yml").read_text()) == {"horaedb_address": "127.0.0.1"}
