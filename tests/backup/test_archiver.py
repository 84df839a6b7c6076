# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Which node archives, and what all nodes say of the backup."""
import json
import os
import re
import signal
import socket
from contextlib import chdir
from urllib.parse import urlsplit

import pytest

from rig import until
from rig.backups import NO_PLACE, PATIENCE_S, new_place, offers, write_key
from rig.observers import get


def overview_of(site, node):
    """Asks as `carillon status` does, which takes too long to start for polling."""
    with socket.socket(socket.AF_UNIX) as admin, chdir(site.state(node)):  # the whole path may be too long for a socket
        admin.connect('admin.sock')
        admin.sendall(b'overview\n')
        with admin.makefile() as answer:
            return json.load(answer).get('overview')


def await_overview(site, node, condition, what):
    until(lambda: (overview := overview_of(site, node)) and condition(overview), f'n{node} says that {what}', PATIENCE_S, 1)


def problems(overview):
    return ' '.join(f'{each["code"]}: {each["text"]}' for each in overview['problems'] if each['code'].startswith('backup'))


def await_problem(site, node, pattern):
    await_overview(site, node, lambda overview: re.search(pattern, problems(overview)), pattern)


def await_archived(site, node, database):
    site.sql(node, f'create database {database}')
    seqno = site.seqno(node)
    await_overview(site, node, lambda overview: overview['backup']['storedSeqno'] >= seqno and not problems(overview)
                   and overview['backup']['restorableUntilMs'] > 0, f'{seqno} can be restored')


def require_metric(site, node, line):
    page = urlsplit(site.on_node(node, 'status', '--json').json()['overview']['page'])
    assert line in get((page.hostname, page.port), '/metrics', seconds=30)[1]


@pytest.mark.full
@pytest.mark.site(place=NO_PLACE)
def test_a_running_node_begins_and_ends_its_backup(site):
    assert 'backup    There is no backup' in site.on_node(1, 'status').finish()
    require_metric(site, 1, 'carillon_backup_configured 0')
    site.on_node(1, 'set', f'carillon.backup={site.directory}/unmounted').finish()
    await_problem(site, 1, 'backup-failing: .*unmounted')
    require_metric(site, 1, 'carillon_backup_problem{code="backup-failing"} 1')

    site.on_node(1, 'set', *new_place(site.directory).provider_options().split(';')).finish()
    await_archived(site, 1, 'shop')
    assert 'backup    The data can be restored to' in site.on_node(1, 'status').finish()
    require_metric(site, 1, 'carillon_backup_archiver 1')
    os.kill(site.archiver()[1], signal.SIGKILL)
    await_archived(site, 1, 'after_the_kill')

    _, pid = site.archiver()
    site.on_node(1, 'set', 'carillon.backup=none').finish()
    until(lambda: not os.path.exists(f'/proc/{pid}'), 'the archiver has exited', PATIENCE_S)
    assert 'There is no backup' in site.on_node(1, 'status').finish()


@pytest.mark.long
def test_a_restart_while_the_place_is_away_leaves_no_gap(site):
    await_archived(site, 1, 'shop')
    os.rename(site.place.address, site.directory / 'away')
    site.sql(1, 'create database meanwhile')
    seqno = site.seqno()
    await_problem(site, 1, 'backup-failing')
    site.stop(1)
    site.start(1, bootstrap=True)
    await_problem(site, 1, 'backup-failing')
    await_overview(site, 1, lambda overview: overview['backup']['restorableUntilMs'] > 0, 'it remembers what can be restored')
    require_metric(site, 1, 'carillon_backup_problem{code="backup-failing"} 1')
    os.rename(site.directory / 'away', site.place.address)
    await_archived(site, 1, 'afterwards')
    assert any(offers(timeline, seqno) for timeline in site.listing()['timelines'])


@pytest.mark.long
@pytest.mark.site(nodes=2)
def test_the_writer_watches_the_archiver_and_takes_over(site):
    await_archived(site, 1, 'shop')
    await_overview(site, 1, lambda overview: any(member['name'] == overview['backup']['archiver'] and not member['writer']
                                                 for member in overview['members']), 'the writer does not archive')
    await_archived(site, 1, 'after_the_handover')
    archiver, pid = site.archiver()
    writer = 3 - archiver
    site.on_node(archiver, 'backup', 'now').finish()
    assert site.archiver() == (archiver, pid)

    site.on_node(writer, 'set', f'carillon.backup.key_file={write_key(site.directory / "other.key")}').finish()
    await_problem(site, archiver, "backup-settings: The backup's key differs")
    site.on_node(writer, 'set', f'carillon.backup.key_file={site.place.key_file}').finish()
    os.kill(pid, signal.SIGSTOP)
    await_archived(site, writer, 'after_the_hang')

    failing, _ = site.archiver()
    other = 3 - failing
    site.on_node(failing, 'set', f'carillon.backup.key_file={site.directory}/missing.key').finish()
    await_problem(site, other, 'backup-failing: .*missing.key')
    await_overview(site, other, lambda overview: overview['backup']['archiver'] == overview['node'], 'it has taken over')
    site.stop(failing)
    await_archived(site, other, 'alone')
    assert len(site.timeline()['spans']) == 1
