# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Compare the value of a variable with its argument spec.

Ansible's own check converts too much: YAML reads the name 2024_10 as the number 202410, and the text `y` is true for a module but false for the
filter `bool`. This check accepts a value only if all readers of the variable get the same result.
"""

from __future__ import annotations

import re
from typing import Any, Callable, Dict, Iterator, Mapping, Tuple

from ansible_collections.horaedb.cluster.plugins.module_utils.common.redact import without_logins
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory import paths
from ansible_collections.horaedb.cluster.plugins.plugin_utils.schema.variables import below

# The variable or the key in it, and a sentence about its value.
Problem = Tuple[str, str]
Option = Mapping[str, Any]

_LONGEST = 60
_LARGEST = 2**31 - 1
_BOOLEANS = ("true", "false", "yes", "no", "on", "off", "1", "0")
# A daemon can't start within 0 seconds or with 0 open files, and keeping 0 snapshots would delete each new one.
_MAY_BE_ZERO = re.compile(r"_(keep_generations|stop_timeout)$")
_NAMES = r"([^\s,]+(,[^\s,]+)*)?"
# Texts with a syntax of their own, by the end of the variable's name.
_SYNTAX = (
    ("_cluster_pause", r"[0-9]{1,6}|ask", "a number of seconds or `ask`"),
    ("_memory_max", r"[0-9.]+[KMGTPE%]?|infinity|", "a size such as 256M"),
    ("_cpu_quota", r"[0-9.]+%|", "a percentage such as 50%"),
    ("_user", r"[A-Za-z_][A-Za-z0-9_.-]*", "the name of a user"),
    ("_address", r"[\w.:/\[\]-]*", "an address or a host name"),
    ("_image_binary", r"/[\w/.+@=,~:-]+", "an absolute path in the image"),
    ("_remove", _NAMES, "a list of names with commas and without spaces"),
    ("_replace", _NAMES, "a list of names with commas and without spaces"),
    ("_monitoring_label", r"[\w.-]*", "a name of letters, digits, dots and hyphens"),
    ("_monitoring_listen", r"[0-9]{1,3}(\.[0-9]{1,3}){3}:[0-9]{1,5}", "an IPv4 address with a port, such as 127.0.0.1:9090"),
    ("_monitoring_retention", r"[1-9][0-9]*[hdwy]", "a duration such as 30d"),
    ("_textfile_dir", r"(/.*)?", "an absolute path on the members"),
)
# Texts that may be numbers in YAML.
_NUMBERS = ("_cluster_pause", "_memory_max")
# Texts that may contain # and several lines.
_FREE_TEXTS = ("horaedb_downtime_command", "horaedb_tls_certificate", "horaedb_tls_key")
# systemd reads these values as octal numbers, and YAML converts 0077 to 63.
_OCTAL = re.compile(r"UMask$|\w+Mode$")


def problems(name: str, option: Option, value: Any) -> Iterator[Problem]:
    """Yield the problems of a value that is set."""
    if value is None:
        default = "use the default, %s" % option["default"] if "default" in option else "leave it unset"
        yield name, "%s is empty: delete the line to %s." % (name, default)
    else:
        yield from _CHECKS[option["type"]](name, option, value)


def _is_not(name: str, option: Option, value: Any, expected: str) -> str:
    return "%s is %s, which is not %s." % (name, _value_text(option, value), expected)


def _value_text(option: Option, value: Any) -> str:
    if option.get("no_log"):
        return "a secret (not shown)"
    if isinstance(value, (Mapping, list)):
        # It may contain secrets.
        return "a dictionary" if isinstance(value, Mapping) else "a list"
    text = without_logins(repr(value) if isinstance(value, (str, int, float)) else str(value))
    return text if len(text) <= _LONGEST else text[:_LONGEST] + "..."


def _whole_number(name: str, option: Option, value: Any) -> Iterator[Problem]:
    minimum = 0 if _MAY_BE_ZERO.search(name) else 1
    number = float(value) if isinstance(value, str) and re.fullmatch(r"\s*[0-9]+\s*", value) else value
    if isinstance(number, bool) or not isinstance(number, (int, float)) or not minimum <= number <= _LARGEST or number != int(number):
        yield name, _is_not(name, option, value, "a whole number between %d and %d" % (minimum, _LARGEST))


def _number(name: str, option: Option, value: Any) -> Iterator[Problem]:
    number = float(value) if isinstance(value, str) and re.fullmatch(r"\s*[0-9]+(\.[0-9]+)?\s*", value) else value
    if isinstance(number, bool) or not isinstance(number, (int, float)) or not 0 <= number <= _LARGEST:
        yield name, _is_not(name, option, value, "a number between 0 and %d" % _LARGEST)


def _boolean(name: str, option: Option, value: Any) -> Iterator[Problem]:
    if not isinstance(value, (str, int)) or str(value).lower() not in _BOOLEANS:
        yield name, _is_not(name, option, value, "true or false")


def _text(name: str, option: Option, value: Any) -> Iterator[Problem]:
    if name.endswith(_NUMBERS) and isinstance(value, int) and not isinstance(value, bool):
        value = str(value)
    if isinstance(value, (Mapping, list)):
        yield name, _is_not(name, option, value, "a text")
    elif not isinstance(value, str):
        yield name, "%s is %s, which YAML doesn't read as a text: put the value into quotes." % (name, _value_text(option, value))
    elif name not in _FREE_TEXTS:
        yield from _line(name, option, value)


def _line(name: str, option: Option, value: str) -> Iterator[Problem]:
    comment = re.search(r"\s[#;].*", value)
    syntax = next(((pattern, description) for ending, pattern, description in _SYNTAX if name.endswith(ending)), None)
    if value.endswith(("\n", "\r")):
        yield from _line_end(name, value)
    elif re.search(r"[\x00-\x1f\x7f]", value):
        yield name, "%s contains a line break or a control character." % name
    elif comment and not option.get("no_log"):
        yield name, "%s contains the comment %r: in an INI file a comment needs a line of its own." % (name, comment.group().strip())
    elif syntax:
        if not re.fullmatch(syntax[0], value):
            yield name, _is_not(name, option, value, syntax[1])
    elif not value.strip() and option.get("default"):
        yield name, "%s is empty: delete the line to use the default, %s." % (name, option["default"])
    elif "choices" in option and value not in option["choices"]:
        yield name, _is_not(name, option, value, "one of %s" % ", ".join(option["choices"]))


def _line_end(name: str, value: str) -> Iterator[Problem]:
    """Report a line end without the value, which may be a secret."""
    if value.endswith(("\n", "\r")):
        yield name, "%s ends with a line end: encrypt a secret with `printf %%s`, not with `echo`." % name


def host_path(name: str, value: Any) -> Iterator[Problem]:
    """Yield the problems of a path that is written into a unit."""
    unfit = paths.unfit_character(value.rstrip("\r\n")) if isinstance(value, str) else ""
    if unfit:
        yield name, "%s is %r, and a path in a unit can't contain %r." % (name, value, unfit)
    elif isinstance(value, str) and not value.startswith("/"):
        yield name, "%s is %r, which is not an absolute path." % (name, value)


def _list(name: str, option: Option, value: Any) -> Iterator[Problem]:
    if not isinstance(value, list):
        yield name, _is_not(name, option, value, "a list")
        return
    for index, item in enumerate(value):
        if option.get("elements") != "dict":
            yield from _text(below(name, [index]), option, item)
        elif not isinstance(item, Mapping):
            yield name, _is_not(below(name, [index]), option, item, "a dictionary")


def _text_or_list(name: str, option: Option, value: Any) -> Iterator[Problem]:
    yield from (_list if isinstance(value, list) else _text)(name, option, value)


def _dictionary(name: str, option: Option, value: Any) -> Iterator[Problem]:
    if not isinstance(value, Mapping):
        # Not shown: a table that was encrypted as a whole is a text with secrets.
        yield name, "%s is not a dictionary: with -e, write -e '{\"%s\": {...}}'." % (name, name)
        return
    for key, item in value.items():
        path = below(name, [key])
        if name.endswith("_service_options"):
            yield from _service_option(path, key, item)
        elif "options" not in option:
            yield from _line_ends(path, item)
        elif key in option["options"]:
            yield from problems(path, option["options"][key], item)
        else:
            yield path, "%s is unknown: the valid keys are %s." % (path, ", ".join(option["options"]))


def _service_option(name: str, key: str, value: Any) -> Iterator[Problem]:
    if value is None or isinstance(value, (Mapping, list)):
        yield name, "%s is %s, which is not the value of one line in a unit." % (name, "empty" if value is None else _value_text({}, value))
    elif _OCTAL.match(key) and not isinstance(value, str):
        yield name, "%s is %s, because YAML converts octal numbers: put the value into quotes." % (name, value)


def _line_ends(name: str, tree: Any) -> Iterator[Problem]:
    """Report texts with a line end at any depth."""
    if isinstance(tree, str):
        yield from _line_end(name, tree)
    elif isinstance(tree, (Mapping, list)):
        for step, item in tree.items() if isinstance(tree, Mapping) else enumerate(tree):
            yield from _line_ends(below(name, [step]), item)


_CHECKS: Dict[str, Callable[[str, Option, Any], Iterator[Problem]]] = {
    "int": _whole_number,
    "float": _number,
    "bool": _boolean,
    "str": _text,
    "path": _text,
    "list": _list,
    "dict": _dictionary,
    "raw": _text_or_list,
}
