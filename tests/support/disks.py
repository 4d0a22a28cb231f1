"""Disks of lab hosts that can lose their power. A kill of the container isn't enough, because the machine keeps the page cache."""

import ctypes
import fcntl
import os
import re
import select
import struct
import subprocess
import time
from pathlib import Path

from lab import engine
from tests.support.cluster import until

# The ioctl of `xfs_io -c shutdown`, which ext4 has too. Both flags discard the files' unwritten data.
SHUTDOWN, WITH_JOURNAL, WITHOUT_JOURNAL = 0x8004587D, 1, 2
MODIFY, CREATE, DELETE = 0x2, 0x100, 0x200


def run(*command):
    return subprocess.run(list(map(str, command)), check=True, stdout=subprocess.PIPE, text=True, timeout=120).stdout.strip()


class Disk:
    """A file system in an image of the test's own, mounted on `folder` in a container."""

    def __init__(self, container, folder, image, file_system):
        self.container, self.folder, self._image = container, folder, image
        run("truncate", "--size=8G", image)
        run("mkfs." + file_system, "-q", image)
        self._device = run("losetup", "--find", "--show", image)
        # While the device is open, this only marks it. The kernel then detaches it even if the test is killed.
        self._descriptor = os.open(self._device, os.O_RDONLY)
        run("losetup", "--detach", self._device)
        self._number = os.stat(self._device).st_rdev
        self.mount()

    def mount(self):
        pid = engine.docker("inspect", "--format={{.State.Pid}}", self.container)
        self.path = Path("/proc/%s/root%s" % (pid, self.folder))
        until(self._busy, 30)
        self.share_with(self.container)

    def share_with(self, container):
        """Mount the file system in a container, like a network share."""
        pid = engine.docker("inspect", "--format={{.State.Pid}}", container)
        # Shared, as on a real host, so that an unmount reaches the copies in sandboxed units.
        script = 'mount --make-rshared / && mkdir -p "$1" && rm -f /dev/data && mknod /dev/data b $2 $3 && mount /dev/data "$1"'
        run("nsenter", "--target", pid, "--mount", "--pid", "sh", "-c", script, "sh", self.folder, os.major(self._number), os.minor(self._number))

    def unmount(self):
        engine.docker("exec", self.container, "umount", self.folder)

    def sync(self):
        run("sync", "--file-system", self.path)

    def written_bytes(self):
        return 512 * int(Path("/sys/block", Path(self._device).name, "stat").read_text().split()[6])

    def cut(self, flag=WITH_JOURNAL):
        """Stop all writes and return the time. WITH_JOURNAL is the worst case: every deletion is on the disk."""
        descriptor = os.open(self.path, os.O_RDONLY)
        try:
            assert os.fstat(descriptor).st_dev == self._number, "%s isn't the test's image, and the ioctl would stop the machine's disk" % self.path
            moment = time.monotonic()
            fcntl.ioctl(descriptor, SHUTDOWN, struct.pack("I", flag))
        finally:
            os.close(descriptor)
        return moment

    def cut_at(self, folders, event, name, flag=WITH_JOURNAL, trigger=lambda: None):
        """Cut the power at the first event of a file. folders: a glob. name: a regular expression."""
        libc = ctypes.CDLL(None)
        with open(libc.inotify_init1(os.O_CLOEXEC), "rb", buffering=0) as events:
            assert [libc.inotify_add_watch(events.fileno(), bytes(folder), event) for folder in self.path.glob(folders)], "no folder is " + folders
            trigger()
            deadline = time.monotonic() + 90
            while select.select([events], [], [], max(0, deadline - time.monotonic()))[0]:
                if re.search(name.encode() + b"\0", events.read(1 << 16)):
                    return self.cut(flag)
        raise AssertionError("no event %#x of %s in %s" % (event, name, folders))

    def remove(self):
        engine.docker("stop", "--time=0", self.container)
        os.close(self._descriptor)
        self._image.unlink()

    def _busy(self):
        try:
            os.close(os.open(self._device, os.O_RDONLY | os.O_EXCL))
        except OSError as error:
            return "%s is still mounted: %s" % (self._device, error)
        return None
