# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Clusters that archive. They are of MariaDB, or of stock MySQL with SERVER_KIND=mysql."""
import pytest
from conftest import directory, marked

from rig import backups, s3

# What the tests of a file share has other ports than what one test has.
PORT_OFFSETS = {'function': 0, 'module': 200}


@pytest.fixture
def store(request):
    """A rig.s3.Store. It needs micromamba, so mark the test `long`."""
    with directory(request) as path, s3.running_store(path, **marked(request, 'store')) as running:
        yield running


def new_site(request):
    """A rig.backups.Site of one node. The mark `site` takes the arguments of `running_site`.

    The place is a directory, or a bucket if the test also asks for `store`. The first base may not be there yet: see `await_base`.
    """
    bucket = request.getfixturevalue('store') if request.scope == 'function' and 'store' in request.fixturenames else None
    with directory(request) as path:
        arguments = {'place': backups.new_place(path, bucket), 'base': backups.BASE + PORT_OFFSETS[request.scope]}
        with backups.running_site(path, **arguments | marked(request, 'site')) as running:
            yield running


site = pytest.fixture(new_site, name='site')
shared_site = pytest.fixture(new_site, name='shared_site', scope='module')
