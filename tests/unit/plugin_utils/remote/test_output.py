"""The markers around the output of commands on hosts."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output

TITLE = "\033]0;db1\007"


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_only_the_output_of_the_script_is_returned(line_end: str) -> None:
    """Login output must not be read as the command's output, and a terminal's line endings must not hide the markers."""
    printed = subprocess.run(["/bin/sh", "-c", output.framed("echo one\nprintf two")], capture_output=True, text=True, check=True).stdout
    stdout = "Welcome%s%s%sGoodbye" % (line_end, TITLE, printed.replace("\n", line_end))
    assert output.output_of({"stdout": stdout}) == "one%stwo" % line_end


@pytest.mark.parametrize("stdout", ["", "one\n", output.BEGIN + "\none\n", "one\n" + output.END])
def test_output_without_both_markers_is_refused(stdout: str) -> None:
    """An interrupted command must not count as complete."""
    with pytest.raises(output.NoOutput):
        output.output_of({"stdout": stdout, "rc": 1})


def test_requiretty_is_explained() -> None:
    """The operator needs the name of the setting that resolves the conflict between sudo and pipelining."""
    with pytest.raises(output.NoOutput) as caught:
        output.output_of({"stdout": "", "stderr": "sudo: sorry, you must have a tty to run sudo\n", "rc": 1})
    assert caught.value.needs_terminal and "ansible_pipelining" in caught.value.remedy
