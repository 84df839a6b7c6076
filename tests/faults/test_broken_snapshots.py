# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A snapshot to node 4 fails on the way, while node 1 writes.

A joiner that has no hope ends by itself, and not by a crash; the others go on; the donor is in sync again; the next start succeeds.
A sidecar that is replaced meanwhile, of the joiner or of the donor, is nothing that the snapshot fails of.
"""
import os
import re
import signal
import stat
import subprocess

import pytest

from rig import Cluster, LogTail, require, until
from rig.joiner import Joiner, Writer, prepare

pytestmark = [pytest.mark.long, pytest.mark.default_timeouts]
JOINER = 4
SLOW_DONOR = 2  # it rejects statements for a while, so it is not the node that writes
# rsync whose donor waits while the file `hold` is there, and fails where a file says so.
METHOD = '''#!/bin/bash
rig=$(dirname "$(dirname "$0")")
case " $* " in
    *" --role donor "*)
        home=$(dirname "$(sed 's/.*--datadir \\([^ ]*\\).*/\\1/' <<<"$*")")
        read -r server <"$home/pid"
        while [ -e "$rig/hold" ] && kill -0 "$server"; do sleep 0.05; done
        kill -0 "$server" && [ ! -e "$rig/fail-$(basename "$home")" ] || exit 5
        ;;
    *) [ ! -e "$rig/fail-joiner" ] || exit 6 ;;
esac
exec wsrep_sst_rsync "$@"
'''


class Held:
    """The method, and what it is told by files."""

    def __init__(self, cluster):
        self.rig = os.path.dirname(os.path.dirname(cluster.socket(1)))
        scripts = os.path.join(self.rig, 'scripts')
        os.makedirs(scripts, exist_ok=True)
        path = os.path.join(scripts, 'wsrep_sst_held')
        with open(path, 'w') as file:
            file.write(METHOD)
        os.chmod(path, os.stat(path).st_mode | stat.S_IRUSR | 0o111)

    def tell(self, *names):
        for name in names:
            with open(os.path.join(self.rig, name), 'w'):
                pass

    def let_go(self):
        for name in os.listdir(self.rig):
            if name == 'hold' or name.startswith('fail-'):
                os.remove(os.path.join(self.rig, name))


def donor_of(cluster, joiner):
    """Waits until somebody gives the snapshot; its number."""
    until(joiner.donors, 'a donor')
    donor = int(joiner.donors()[-1][1:])
    until(lambda: cluster.status(donor, 'wsrep_local_state_comment') == 'Donor/Desynced', f'n{donor} is donor')
    return donor


def kill(cluster, donor, held):
    """The donor's server; its script is let go when that is certain, and sees it."""
    pid = cluster.pid(donor)
    cluster.kill(donor)
    until(lambda: not os.path.exists(f'/proc/{pid}'), f'the end of n{donor}')
    held.let_go()
    script = f'{held.rig}/scripts/wsrep_sst_held --role donor'
    until(lambda: subprocess.run(['pgrep', '-f', script], stdout=subprocess.DEVNULL, check=False).returncode != 0, 'the end of its script')


def come_back(cluster, joiner):
    joiner.start()
    whole = Cluster(cluster.provider, **{**cluster.settings, 'NODES': str(JOINER)})
    whole.await_healthy()
    whole.require_equal('snap')
    cluster.stop(JOINER)


@pytest.fixture(scope='module')
def cluster(shared_cluster):
    prepare(shared_cluster)
    return shared_cluster


@pytest.fixture(scope='module')
def held(cluster):
    return Held(cluster)


@pytest.fixture
def joiner(cluster, held):
    """Node 4 without data, while node 1 writes. After the test all nodes are equal, and its next start succeeds."""
    joiner = Joiner(cluster, JOINER)
    before = cluster.status(1, 'wsrep_cluster_conf_id')
    joiner.lose_everything()
    try:
        with Writer(cluster):
            yield joiner
            cluster.stop(JOINER)
            cluster.await_healthy()
    finally:
        held.let_go()
        joiner.put_down()
    require(cluster.status(1, 'wsrep_cluster_conf_id') != before, 'nobody joined')
    cluster.require_equal('snap')
    try:
        come_back(cluster, joiner)
    finally:
        joiner.put_down()


def test_donor_fails(cluster, joiner, held):
    """Another one is asked, and the joiner's server does not notice."""
    held.tell('hold')
    joiner.begin('held')
    donor = donor_of(cluster, joiner)
    held.tell(f'fail-n{donor}')
    os.remove(os.path.join(held.rig, 'hold'))
    joiner.await_up()
    donors = joiner.donors()
    require(len(donors) == 2 and donors[1] != donors[0], f'{donors} were asked')


def test_all_donors_fail(joiner, held):
    held.tell('fail-n1', 'fail-n2', 'fail-n3')
    joiner.begin('held')
    until(joiner.donors, 'a donor')
    joiner.await_end(20)


def test_donor_killed(cluster, joiner, held):
    """Another one is asked; the dead one comes back by a restart."""
    held.tell('hold')
    joiner.begin('held', 'n3,n2')
    donor = donor_of(cluster, joiner)
    kill(cluster, donor, held)
    joiner.await_up()
    cluster.start(donor)


def test_only_donor_asked_for_killed(cluster, joiner, held):
    """The joiner waits until that one is back."""
    held.tell('hold')
    joiner.begin('held', 'n2')
    donor = donor_of(cluster, joiner)
    require(donor == 2, f'n{donor} is donor')
    kill(cluster, donor, held)
    cluster.start(donor)
    joiner.await_up()
    require(set(joiner.donors()) == {'n2'}, f'{joiner.donors()} were asked')


def test_joiner_killed(cluster, joiner, held):
    held.tell('hold')
    joiner.begin('held')
    donor = donor_of(cluster, joiner)
    joiner.put_down()
    until(lambda: cluster.status(1, 'wsrep_cluster_size') == '3', 'the joiner is no member any more')
    held.let_go()
    until(lambda: cluster.status(donor, 'wsrep_local_state_comment') == 'Synced', f'n{donor} is in sync', 60)


def kill_sidecar(server):
    """That of the process `server`, which starts another one."""
    found = subprocess.run(['pgrep', '-P', str(server), '-x', 'java'], stdout=subprocess.PIPE, text=True, check=False).stdout.split()
    require(len(found) == 1, f'{server} has the sidecars {found}')
    os.kill(int(found[0]), signal.SIGKILL)


def goes_on(joiner, held, donor, word):
    """Once the joiner has heard `word` of the donor it gets its snapshot, and from nobody else."""
    until(lambda: f'WSREP: n{donor} {word}' in joiner.said(), f'the joiner hears that n{donor} {word}')
    held.let_go()
    joiner.await_up()
    require(joiner.donors() == [f'n{donor}'], f'{joiner.donors()} were asked')


def test_joiners_sidecar_killed(cluster, joiner, held):
    """Its server waits for the same snapshot."""
    held.tell('hold')
    joiner.begin('held')
    donor = donor_of(cluster, joiner)
    kill_sidecar(joiner.pid())
    goes_on(joiner, held, donor, 'still gives the snapshot')


def test_donors_sidecar_killed(cluster, joiner, held):
    """Its server goes on sending."""
    held.tell('hold')
    joiner.begin('held')
    donor = donor_of(cluster, joiner)
    kill_sidecar(cluster.pid(donor))
    goes_on(joiner, held, donor, 'is back, and still gives the snapshot')
    until(lambda: cluster.status(donor, 'wsrep_local_state_comment') == 'Synced', f'n{donor} is in sync')


def test_donors_sidecar_killed_and_its_script_fails(cluster, joiner, held):
    """While it has none: another donor is asked."""
    held.tell('hold')
    joiner.begin('held')
    donor = donor_of(cluster, joiner)
    held.tell(f'fail-n{donor}')
    os.remove(os.path.join(held.rig, 'hold'))
    kill_sidecar(cluster.pid(donor))
    joiner.await_up()
    donors = joiner.donors()
    require(len(donors) == 2 and donors[1] != donors[0], f'{donors} were asked')
    until(lambda: cluster.status(donor, 'wsrep_local_state_comment') == 'Synced', f'n{donor} is in sync')


def test_donation_ends_before_the_welcome(cluster, joiner, held):
    """The donor's new sidecar starts slowly. It is told that the server gives a snapshot, which is no longer so when it answers."""
    held.tell('hold')
    joiner.begin('held', f'n{SLOW_DONOR},')
    require(donor_of(cluster, joiner) == SLOW_DONOR, f'{joiner.donors()} were asked')
    log, listens = LogTail(cluster, SLOW_DONOR), r'\(process (\d+)\) waits for its server'
    kill_sidecar(cluster.pid(SLOW_DONOR))
    until(lambda: log.lines(listens), 'the new sidecar listens', pause=0.001)
    sidecar = int(re.search(listens, log.lines(listens)[0])[1])
    os.kill(sidecar, signal.SIGSTOP)
    try:
        held.tell(f'fail-n{SLOW_DONOR}')
        os.remove(os.path.join(held.rig, 'hold'))
        until(lambda: log.lines(r'sst_sent\(\) returned an error'), 'the end of the donation has found no sidecar')
    finally:
        os.kill(sidecar, signal.SIGCONT)
    until(lambda: cluster.status(SLOW_DONOR, 'wsrep_local_state_comment') == 'Synced', 'the donor is in sync')
    joiner.await_up()


def test_joiner_has_no_such_method(joiner):
    joiner.begin('nosuch')
    joiner.await_end(20)


def test_joiners_script_fails_at_once(joiner, held):
    held.tell('fail-joiner')
    joiner.begin('held')
    joiner.await_end(20)


def test_joiners_script_dies_on_the_way(cluster, joiner, held):
    held.tell('hold')
    joiner.begin('held')
    donor = donor_of(cluster, joiner)
    for pid in subprocess.run(['pgrep', '-f', f'wsrep_sst_rsync .*--parent {joiner.pid()} '], stdout=subprocess.PIPE, text=True,
                              check=False).stdout.split():
        os.kill(int(pid), signal.SIGTERM)
    until(lambda: 'The server starts anew' in joiner.said(), 'the joiner starts anew', 20)
    held.let_go()
    joiner.await_up()
    until(lambda: cluster.status(donor, 'wsrep_local_state_comment') == 'Synced', f'n{donor} is in sync', 60)
