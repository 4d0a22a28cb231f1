"""The image of a lab host: a minimal Debian with systemd and ssh."""

from __future__ import annotations

import hashlib
import os
from pathlib import Path

from lab.console import LabError

REPOSITORY = "horaedb-cluster-lab"
DISTROS = ("bookworm", "bullseye", "trixie")
# Selects another Debian release for the demo and every Molecule scenario.
DISTRO_VARIABLE = "LAB_DISTRO"

PACKAGES = (
    "dbus",  # Ansible reboots with `shutdown -r 0`, which needs it
    *("systemd", "systemd-sysv", "kmod", "openssh-server", "sudo", "python3", "ca-certificates"),
    *("iproute2", "iputils-ping", "procps", "curl", "nftables", "iptables", "logrotate"),
    "python3-apt",  # as in Debian's cloud images: the package modules need it
    *("liblzma5", "zlib1g"),  # horaedb-server is linked against them
    *("etcd-server", "etcd-client"),  # the simulator runs a real etcd
    *("haproxy", "podman", "crun", "rsync", "socat", "restic"),  # the roles install these if missing; preinstalled, so that tests download nothing
    *("prometheus", "prometheus-alertmanager", "prometheus-node-exporter"),  # the same
    *("ufw", "firewalld"),  # both disabled; the scenario access enables them
)

# Two users, to test `become` with and without a password.
SUDO_USER = "ops"
SUDO_USER_WITH_PASSWORD = "ops-password"
SUDO_PASSWORD = "lab-password"

# sudo must not cache a password, or a wrong one would be accepted later.
SUDOERS = f"""\
{SUDO_USER} ALL=(ALL) NOPASSWD: ALL
{SUDO_USER_WITH_PASSWORD} ALL=(ALL) ALL
Defaults:{SUDO_USER_WITH_PASSWORD} timestamp_timeout=0
"""

# A container has its kernel's boot id, which doesn't change when the container boots.
# Ansible's `reboot` needs a new id to detect the reboot.
BOOT_ID_UNIT = """\
[Unit]
Description=Give this boot an id of its own
DefaultDependencies=no
Before=systemd-journald.service sysinit.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'cat /proc/sys/kernel/random/uuid > /run/boot_id && mount --bind /run/boot_id /proc/sys/kernel/random/boot_id'

[Install]
WantedBy=sysinit.target
"""

# A host's own filesystem is an overlay already, and overlays can't be nested.
STORAGE = """\
[storage]
driver = "vfs"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
"""

SSHD = """\
HostKey /etc/ssh/ssh_host_ed25519_key
AuthorizedKeysFile /etc/ssh/lab_authorized_keys
PasswordAuthentication no
UseDNS no
MaxStartups 100
"""

BYTECODE = Path(__file__).with_name("host_bytecode.py").read_text(encoding="utf-8")

CUSTOMIZE = f"""\
set -eu
root="$1"
cat > "$root/etc/ssh/sshd_config.d/lab.conf" <<'END'
{SSHD}END
cat > "$root/etc/containers/storage.conf" <<'END'
{STORAGE}END
cat > "$root/usr/lib/python3/dist-packages/lab_host_bytecode.py" <<'END'
{BYTECODE}END
echo 'import lab_host_bytecode' > "$root/usr/lib/python3/dist-packages/lab_host_bytecode.pth"
rm -f "$root"/etc/ssh/ssh_host_*
mkdir -p "$root/etc/systemd/journald.conf.d"
printf '[Journal]\\nStorage=volatile\\n' > "$root/etc/systemd/journald.conf.d/lab.conf"
chroot "$root" useradd --create-home --shell /bin/bash {SUDO_USER}
chroot "$root" useradd --create-home --shell /bin/bash {SUDO_USER_WITH_PASSWORD}
echo '{SUDO_USER_WITH_PASSWORD}:{SUDO_PASSWORD}' | chroot "$root" chpasswd
cat > "$root/etc/sudoers.d/lab" <<'END'
{SUDOERS}END
chmod 0440 "$root/etc/sudoers.d/lab"
cat > "$root/etc/systemd/system/lab-boot-id.service" <<'END'
{BOOT_ID_UNIT}END
chroot "$root" systemctl enable lab-boot-id.service
# firewalld pulls in pam_systemd, which would start a second systemd for every ssh login.
sed -i '/pam_systemd/d' "$root/etc/pam.d/common-session"
chroot "$root" systemctl set-default multi-user.target
chroot "$root" systemctl enable ssh.service
chroot "$root" systemctl disable etcd.service haproxy.service firewalld.service prometheus.service prometheus-alertmanager.service prometheus-node-exporter.service
chroot "$root" systemctl mask getty@.service console-getty.service dev-hugepages.mount \\
    sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount \\
    apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer logrotate.timer systemd-firstboot.service \\
    podman.socket podman.service podman-restart.service podman-auto-update.service podman-auto-update.timer
: > "$root/etc/machine-id"
rm -f "$root/var/lib/dbus/machine-id" "$root/etc/hostname"
: > "$root/etc/resolv.conf"
"""


def default_distro() -> str:
    distro = os.environ.get(DISTRO_VARIABLE) or DISTROS[0]
    if distro not in DISTROS:
        raise LabError(f"{DISTRO_VARIABLE} is {distro!r}; there are: {', '.join(DISTROS)}")
    return distro


def tag(distro: str) -> str:
    """Return the image's name. It contains a digest of the recipe, so a change gives a new image."""
    digest = hashlib.sha256("\0".join((distro, *PACKAGES, CUSTOMIZE)).encode()).hexdigest()[:10]
    return f"{REPOSITORY}:{distro}-{digest}"
