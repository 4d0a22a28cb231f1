# Copyright (c) 2026, the horaedb.cluster authors
# Apache License 2.0, or at your choice GNU General Public License v3.0+
# (see LICENSE, https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: Apache-2.0 OR GPL-3.0-or-later
"""Fetch the binary on the controller (artifacts/fetch_binary.py), send it if the host lacks it, and run the module.

On the host, the module compares the desired state with the host's, and service/apply.py makes the changes.
"""

from __future__ import annotations

import contextlib
import pathlib
import posixpath
import shlex
from typing import Any, Dict, Iterator, List, Mapping, Optional, Tuple

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase
from ansible_collections.horaedb.cluster.plugins.module_utils.service import options as service_options
from ansible_collections.horaedb.cluster.plugins.module_utils.service import spec
from ansible_collections.horaedb.cluster.plugins.module_utils.service.plan import INSTALLING
from ansible_collections.horaedb.cluster.plugins.module_utils.service.spec import Refused
from ansible_collections.horaedb.cluster.plugins.plugin_utils import ansible_internals
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.compression import compress_once, is_compressing
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.container_image import HostImage, host_image, packages_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.controller_settings import (
    DOWNLOAD_VARIABLES,
    download_settings_of,
    on_controller,
    os_errors_as_refused,
)
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.fetch_binary import Artifact, DownloadSettings, source_of
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.skopeo import Registry
from ansible_collections.horaedb.cluster.plugins.plugin_utils.artifacts.upload import Upload
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.plain import plain
from ansible_collections.horaedb.cluster.plugins.plugin_utils.inventory.renamed import daemon_options, with_current_names
from ansible_collections.horaedb.cluster.plugins.plugin_utils.operation.worker import end_with_the_run
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote import output
from ansible_collections.horaedb.cluster.plugins.plugin_utils.remote.packages import install_package
from ansible_collections.horaedb.cluster.plugins.plugin_utils.service import shell_inspection

MODULE = "horaedb.cluster.daemon"


@contextlib.contextmanager
def _errors_with_hint(args: Dict[str, Any]) -> Iterator[None]:
    """Add the task's hint to errors about a binary or an image. It names the variables behind the options."""
    try:
        with os_errors_as_refused():
            yield
    except Refused as refused:
        raise Refused(" ".join(filter(None, [str(refused), (args.get("binary") or args["image"]).get("hint")]))) from None


class ActionModule(ActionBase):
    # Create a temporary folder on the host only if there is a file to send.
    TRANSFERS_FILES = False

    def run(self, tmp: Optional[str] = None, task_vars: Optional[Dict[str, Any]] = None) -> Dict[str, Any]:
        end_with_the_run()
        result: Dict[str, Any] = super().run(tmp, task_vars)
        try:
            with contextlib.ExitStack() as self._cleanup:
                result.update(self._transaction(daemon_options(self._task.args), task_vars or {}))
        except (Refused, output.NoOutput) as refused:
            result.update(failed=True, msg=str(refused))
        # With -vvv Ansible prints every option in `invocation`, including the configurations.
        result.pop("invocation", None)
        return result

    def _transaction(self, args: Dict[str, Any], task_vars: Dict[str, Any]) -> Dict[str, Any]:
        with _errors_with_hint(args):
            source = self._source(args, task_vars)
            if source:
                args["binary"] = dict(args["binary"], checksum="sha256:" + source.sha256(), size=source.size())
            image = self._image(args, task_vars)
            if image:
                args["image"] = self._image_option(args["image"], image, self._download_settings(task_vars).registry)
                args["packages"] = [*(args.get("packages") or ()), *packages_of(args["image"]["engine"])]
        inspection, unchanged_result = self._inspect(args)
        if unchanged_result is not None:
            return unchanged_result
        # A new host always needs the program, so send it now. If space is short, let the module check the host first.
        if source and not self._task.check_mode and shell_inspection.room_on_a_new_host(inspection) and self._has_ample_space(args, source):
            args["binary"] = self._send_program(args, source)
        result = self._module(args, task_vars)
        needs = result.pop("needs", None)
        if not needs:
            return result
        installed = self._install_missing(args["packages"], task_vars) if "packages" in needs else []
        if "binary" in needs and source:
            args["binary"] = self._send_program(args, source)
        if "image" in needs and image and image.archive:
            with _errors_with_hint(args):
                archive = image.loadable()
            args["image"] = dict(args["image"], path=self._send(args, archive, "binary", 0), size=archive.stat().st_size)
        result = self._module(args, task_vars)
        if result.pop("needs", None):
            names = ", ".join("%s (for %s)" % (p["name"], p["provides"]) for p in args.get("packages") or ())
            raise Refused("packages: these paths are still missing after the installation: %s. Correct the option provides." % names)
        if installed:
            result["changed"] = True
            result["steps"] = ["install package %s" % name for name in installed] + list(result.get("steps") or ())
        return result

    def _inspect(self, args: Dict[str, Any]) -> Tuple[str, Optional[Dict[str, Any]]]:
        """Return the output of the shell inspection, and the result if nothing has to change. Otherwise the result is None, also for invalid options."""
        validation = ArgumentSpecValidator(service_options.argument_spec()).validate(plain(args))
        options = validation.validated_parameters
        if validation.error_messages or options["state"] not in INSTALLING or options["force"]:
            return "", None
        desired = spec.from_options(options)
        script = shell_inspection.script(desired, [package["provides"] for package in options["packages"]])
        try:
            inspection = self._shell(script)
        except AnsibleConnectionFailure:
            raise
        except (AnsibleError, output.NoOutput):
            return "", None
        return inspection, shell_inspection.unchanged(desired, options, inspection)

    def _source(self, args: Dict[str, Any], task_vars: Dict[str, Any]) -> Optional[Artifact]:
        """Return the source of the binary, or None if none is needed. The module itself reports invalid options."""
        binary = args.get("binary")
        if not isinstance(binary, dict) or args.get("state", "started") not in INSTALLING:
            return None
        return source_of(binary, self._find, self._download_settings(task_vars))

    def _find(self, path: str) -> str:
        return on_controller(path, self._find_needle)

    def _download_settings(self, task_vars: Dict[str, Any]) -> DownloadSettings:
        inputs = with_current_names(task_vars)
        values = {name: plain(self._templar.template(inputs[name])) if name in inputs else value for name, value in DOWNLOAD_VARIABLES.items()}
        return download_settings_of(values)

    def _image(self, args: Dict[str, Any], task_vars: Dict[str, Any]) -> Optional[HostImage]:
        image = args.get("image")
        if not isinstance(image, dict) or args.get("state", "started") not in INSTALLING:
            return None
        return host_image(image, self._find, self._download_settings(task_vars).architecture)

    def _image_option(self, option: Dict[str, Any], image: HostImage, registry: Registry) -> Dict[str, Any]:
        """Add the reference and, for a registry, the login. An archive needs no login, so the secret isn't sent."""
        if image.archive:
            return dict(option, reference=image.reference, archive=True)
        login = {"username": registry.username, "password": registry.password, "tls_verify": registry.tls_verify}
        return dict(option, reference=image.reference, **login)

    def _send_program(self, args: Dict[str, Any], source: Artifact) -> Dict[str, Any]:
        with _errors_with_hint(args):
            local = source.local()
            archive = compress_once(local, source.sha256()) if is_compressing(self._connection) else None
        size = local.stat().st_size
        return dict(args["binary"], path=self._send(args, archive or local, "binary.gz" if archive else "binary", size), size=size)

    def _has_ample_space(self, args: Dict[str, Any], source: Artifact) -> bool:
        with _errors_with_hint(args):
            size = source.local().stat().st_size
        upload = self._upload(args)
        try:
            return upload.folder(self._shell(upload.measure_script()), size, size) == upload.temporary
        except Refused:
            return False

    def _send(self, args: Dict[str, Any], local: pathlib.Path, name: str, installed_size: int) -> str:
        """Send a file after a check of the free space, and return its path on the host."""
        upload = self._upload(args)
        folder = upload.folder(self._shell(upload.measure_script()), local.stat().st_size, installed_size)
        if folder == upload.fallback:
            self._cleanup.callback(self._shell, upload.remove_script())
            self._shell(upload.create_script())
        remote = posixpath.join(folder, name)
        try:
            self._transfer_file(str(local), remote)
        except AnsibleConnectionFailure:
            raise
        except AnsibleError as error:
            remedy = "Set ansible_remote_tmp to a directory with enough space that the ssh user can write."
            raise Refused("The upload to %s failed. %s %s" % (folder, remedy, error)) from None
        self._fixup_perms2((folder, remote))
        return str(remote)

    def _upload(self, args: Dict[str, Any]) -> Upload:
        options = ArgumentSpecValidator(service_options.argument_spec()).validate(plain(args)).validated_parameters
        return Upload(ansible_internals.remote_tmp(self._connection) or self._make_tmp_path(), spec.root_of(options), options["space"])

    def _shell(self, script: str) -> str:
        return str(output.output_of(self._low_level_execute_command(output.framed(script), executable="/bin/sh")))

    def _install_missing(self, packages: Any, task_vars: Dict[str, Any]) -> List[str]:
        """Install the missing packages one by one, because the first may also provide the path of the next."""
        installed = []
        for package in packages:
            if not self._remote_file_exists(package["provides"]):
                self._install(package, task_vars)
                installed.append(package["name"])
        return installed

    def _install(self, package: Mapping[str, Any], task_vars: Dict[str, Any]) -> None:
        result = install_package(self, package["name"], task_vars)
        if result.get("failed"):
            raise Refused("packages: %s can't be installed: %s" % (package["name"], result.get("msg")))
        # Debian enables and starts a service at its installation. If an operator used the service, the package was already installed.
        if result.get("changed") and package.get("unused_service"):
            self._low_level_execute_command("systemctl disable --now " + shlex.quote(package["unused_service"]))

    def _module(self, args: Dict[str, Any], task_vars: Dict[str, Any]) -> Dict[str, Any]:
        # Without this setting, Ansible logs every option including secrets to the host's journal. no_log of AnsibleModule doesn't prevent it.
        quiet_vars = dict(task_vars, ansible_no_target_syslog=True)
        result: Dict[str, Any] = self._execute_module(module_name=MODULE, module_args=args, task_vars=quiet_vars)
        return result
