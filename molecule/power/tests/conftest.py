"""Each file of tests has its own hosts, which are stopped afterwards."""

import pytest

from tests.support.disks import Disk
from tests.support.operated import machines  # noqa: F401 (pytest finds a fixture by its name)
from tests.support.power import SingleHost
from tests.support.site import Site


@pytest.fixture(scope="module")
def new_disk(request, tmp_path_factory):
    def create(host, folder, file_system):
        disk = Disk(request.getfixturevalue("machines").container(host), folder, tmp_path_factory.mktemp("disk") / "image", file_system)
        request.addfinalizer(disk.remove)
        return disk

    return create


@pytest.fixture(scope="module")
def single_host(request, inventory, new_disk, tmp_path_factory):
    def create(name, file_system="ext4"):
        site = Site(inventory, tmp_path_factory.mktemp(name))
        return SingleHost(name, site, request.getfixturevalue("machines"), new_disk(name, "/var/lib/horaedb", file_system))

    return create
