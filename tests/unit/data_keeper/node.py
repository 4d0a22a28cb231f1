"""The captured data directory, with the keeper's jobs called by hand."""

import contextlib
import tempfile
from collections import deque
from pathlib import Path

from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles import manifest, segment
from ansible_collections.horaedb.cluster.plugins.module_utils.datafiles.layout import SEGMENT, Folders, numbered
from kept_files import Linker, Releaser
from recovery import recover

from tests.support import captured_files

SST, SNAPSHOT = "store/%s/5.sst" % captured_files.CPU, "store/manifest/snapshot/%s/current" % captured_files.CPU
WAL, MANIFEST = "wal/0/seg_0", "manifest/0/seg_0"


class Node:
    def __init__(self, directory):
        self.path, self.folders = captured_files.write(directory), Folders.below(str(directory), str(directory))
        self.start_keeper()

    def start_keeper(self):
        deletions = deque()
        self.linkers = [Linker(root, deletions) for root in (self.folders.wal, self.folders.manifest, self.folders.store)]
        self.releaser = Releaser(self.folders, deletions)

    def link(self):
        for linker in self.linkers * 12:
            linker.run_once(0)

    def release(self):
        self.link()
        self.releaser.run_once()
        self.releaser.run_once()

    def kept(self, name):
        return self.path / name.replace("/", "/.kept/", 1)

    def recover(self):
        return list(recover(self.folders))

    def tables(self):
        return {table.name: table for table in manifest.read_tables(self.folders) if table.name}

    def records(self, log):
        return [record for path in numbered("%s/%s/0" % (self.path, log), SEGMENT).values() for record in segment.records(path)]

    def contents(self):
        return {str(path.relative_to(self.path)): path.read_bytes() for path in self.path.rglob("*") if path.is_file() and "/." not in str(path.relative_to(self.path))}


@contextlib.contextmanager
def new_node():
    with tempfile.TemporaryDirectory() as folder:
        yield Node(Path(folder))
