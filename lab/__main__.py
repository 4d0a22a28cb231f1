"""The command line: `python3 -m lab COMMAND` from the root of the checkout."""

from __future__ import annotations

import argparse
import json
import os
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Optional

from lab import cleaning, demo, dockerd, environment, hosts, image, network, packs, recipe, reference, testing
from lab.console import LabError, announce, complain
from lab.model import Lab, parse_hosts

INTERRUPTED = 130


def _up(options: argparse.Namespace) -> None:
    lab_hosts = parse_hosts(options.host, options.without_python)
    dockerd.ensure()
    hosts.up(Lab(options.name), lab_hosts, options.distro, options.inventory)


def _down(options: argparse.Namespace) -> None:
    if options.all == (options.name is not None):
        raise LabError("give the name of one lab, or --all")
    for lab in hosts.labs_here() if options.all else [Lab(options.name)]:
        hosts.down(lab)


def _list(_options: argparse.Namespace) -> None:
    for container in hosts.containers():
        state = "running" if container.running else "stopped"
        elsewhere = "" if container.is_ours() else f"  (of {container.checkout})"
        announce(f"{container.lab:24} {container.host:16} {container.address:16} {state:8} {container.kind}{elsewhere}")


def _exec(options: argparse.Namespace) -> None:
    lab = Lab(options.name)
    hosts.find(lab, options.on)
    terminal = ["--tty"] if sys.stdin.isatty() and sys.stdout.isatty() else []
    command = options.command or ["bash", "--login"]
    os.execvp("docker", ["docker", "exec", "--interactive", *terminal, lab.container(options.on), *command])


def _ssh(options: argparse.Namespace) -> None:
    argv = hosts.ssh_command(Lab(options.name), options.on, options.user, options.command)
    os.execvp(argv[0], argv)


def _cut(options: argparse.Namespace) -> None:
    lab = Lab(options.name)
    hosts.find(lab, options.on)
    (network.cut if options.action == "cut" else network.heal)(lab.container(options.on))


def _image(options: argparse.Namespace) -> None:
    announce(image.ensure(options.distro))


def _setup(options: argparse.Namespace) -> None:
    announce(f"ready; the tools are in {environment.ensure(options.purpose)}")


def _tool(options: argparse.Namespace) -> None:
    bin_folder = environment.ensure("test", (environment.VENV, environment.TOOL))
    variables = environment.variables(bin_folder)
    if shutil.which(options.tool, path=variables["PATH"]) is None:
        raise LabError(f"no {options.tool} in {bin_folder} or on PATH")
    os.execvpe(options.tool, [options.tool, *options.arguments], dict(variables))


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python3 -m lab", description="Container hosts, and the commands that use them.")
    commands = parser.add_subparsers(dest="action", required=True, metavar="COMMAND")

    def add_distro_option(command: argparse.ArgumentParser) -> None:
        command.add_argument("--distro", choices=recipe.DISTROS, default=recipe.default_distro())

    command = commands.add_parser("setup", help="install everything that a demo or a test needs")
    command.add_argument("--for", dest="purpose", choices=sorted(environment.REQUIREMENTS), default="demo")
    command.set_defaults(run=_setup)

    command = commands.add_parser("tool", help="run molecule, pytest, ansible-playbook... as the tests do")
    command.add_argument("tool")
    command.add_argument("arguments", nargs=argparse.REMAINDER)
    command.set_defaults(run=_tool)

    command = commands.add_parser("demo", help="deploy a cluster on six hosts, and print a query")
    command.add_argument("--images", metavar="PREFIX", help=f"take the real daemons from upstream's images: {demo.UPSTREAM}, or a mirror of it")
    command.set_defaults(run=lambda options: demo.run(options.images))

    command = commands.add_parser("test", help="run all tests, or some packs of them")
    command.add_argument("pack", nargs="*", help="a pack such as lint or molecule:core, or the set quick or ci; default: all packs")
    command.add_argument("--keep-going", action="store_true", help="continue with the next pack after a failure")
    command.add_argument("--minutes", type=float, default=testing.HANG_MINUTES, help="a pack that takes longer fails; default: %(default)s")
    command.set_defaults(run=lambda options: testing.run(options.pack, options.keep_going, options.minutes))

    command = commands.add_parser("nightly", help="print the packs that need no real daemons, as JSON")
    command.set_defaults(run=lambda _options: print(json.dumps(packs.nightly())))

    commands.add_parser("docs", help="write the reference of modules and roles into build/docs").set_defaults(run=lambda _options: reference.run())

    commands.add_parser("clean", help="remove everything that the other commands created").set_defaults(run=lambda _options: cleaning.run())

    command = commands.add_parser("image", help="build the image of a lab host")
    add_distro_option(command)
    command.set_defaults(run=_image)

    command = commands.add_parser("up", help="create a lab with exactly these hosts, and write its inventory")
    command.add_argument("name")
    command.add_argument("--host", action="append", default=[], metavar="NAME:GROUP,...", help="a host and its inventory groups; repeat it")
    command.add_argument("--without-python", action="append", default=[], metavar="NAME", help="remove Python from this host; repeat it")
    command.add_argument("--inventory", type=Path, metavar="FILE", help="where to write the inventory; default: the lab's folder")
    add_distro_option(command)
    command.set_defaults(run=_up)

    command = commands.add_parser("down", help="remove a lab: its hosts, network and files")
    command.add_argument("name", nargs="?")
    command.add_argument("--all", action="store_true", help="every lab of this checkout")
    command.set_defaults(run=_down)

    commands.add_parser("list", help="show all hosts of all labs").set_defaults(run=_list)

    for name, run, text in (("exec", _exec, "through the engine, so also when its network is cut"), ("ssh", _ssh, "as Ansible does")):
        command = commands.add_parser(name, help=f"run a command or a shell on a host, {text}")
        if name == "ssh":
            command.add_argument("--user", default="root")
        command.add_argument("name", metavar="LAB")
        command.add_argument("on", metavar="HOST")
        command.add_argument("command", nargs=argparse.REMAINDER)
        command.set_defaults(run=run)

    for name, text in (("cut", "drop all packets of a host, silently"), ("heal", "undo cut")):
        command = commands.add_parser(name, help=text)
        command.add_argument("name", metavar="LAB")
        command.add_argument("on", metavar="HOST")
        command.set_defaults(run=_cut)
    return parser


def main(arguments: Optional[Sequence[str]] = None) -> int:
    try:
        options = _parser().parse_args(arguments)
        return options.run(options) or 0
    except LabError as error:
        complain(f"lab: {error}")
        return 1
    except KeyboardInterrupt:
        complain("lab: stopped by the user")
        return INTERRUPTED


if __name__ == "__main__":
    sys.exit(main())
