# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A cluster of servers on this machine, seen from a Python program."""
import json
import os
import re
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import pymysql

from rig import mariadb
from rig.host import HERE, ROOT, has_root_powers, own_tmpdir, scratch, worker_port
from rig.launcher import Launcher
from rig.waiting import Failure, require, until

TICKS = os.sysconf('SC_CLK_TCK')
# Deadlock, lock wait, write conflict of snapshot isolation, not ready, commit failed, connection lost: what a client retries.
RETRIED = '1213,1205,1020,1047,1180,2013'

PORTS = f'{worker_port(20000)}:{worker_port(29999)}'
CUT_CHAIN = f'carillon-cut-{worker_port(20000)}'


def cpu_seconds(processes):
    """The processor time that these processes have used."""
    total = 0
    for pid in processes:
        with open(f'/proc/{pid}/stat') as file:
            fields = file.read().rsplit(')', 1)[1].split()
        total += int(fields[11]) + int(fields[12])
    return total / TICKS


def jcmd(pid, command):
    """By the JDK, as the distribution's own runtime has no such tool."""
    home = subprocess.run([f'{ROOT}/build/java-home'], check=True, stdout=subprocess.PIPE, text=True)
    return subprocess.run([f'{home.stdout.strip()}/bin/jcmd', str(pid), command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, check=False)


def collect(pid):
    """A full collection in a sidecar; tells whether there was one."""
    return jcmd(pid, 'GC.run').returncode == 0


def live_heap(pid):
    """Bytes that a full collection leaves. What a process says of its heap afterwards includes what it has allocated since."""
    said = jcmd(pid, 'GC.class_histogram').stdout
    total = re.search(r'^Total\s+\d+\s+(\d+)', said, re.MULTILINE)
    require(total, f'process {pid} does not tell what is on its heap: {said[-300:]}')
    # The collector leaves some dead objects in place, and counts them under this name.
    return int(total[1]) - sum(map(int, re.findall(r'(\d+)\s+\S*jdk\.internal\.vm\.Filler', said)))


def iptables(*arguments, check=True):
    """Tells whether it worked."""
    try:
        run = subprocess.run(['iptables', '-w', *arguments], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True, check=False)
    except FileNotFoundError as missing:
        raise Failure('iptables is missing: apt-get install iptables') from missing
    require(run.returncode == 0 or not check, f'iptables {" ".join(arguments)}: {run.stderr.strip()}')
    return run.returncode == 0


class Cluster(Launcher):
    """Nodes of MariaDB; rig.mysql has those of MySQL. rig.launcher and rig.mariadb explain `provider` and the `settings`."""

    def __init__(self, provider, label=None, **settings):
        self.provider = provider
        name = os.path.splitext(os.path.basename(provider))[0]
        place = settings.get('RIG') or os.environ.get('RIG') or f'{scratch("bench")}/{name}'
        base = settings.get('BASE') or os.environ.get('BASE') or mariadb.default_base(provider)
        super().__init__(label or name, Path(place), int(base), {'PROVIDER': provider, 'NODES': '3', **settings})

    def prepare(self):
        return mariadb.prepare(self, Cluster)

    def prepare_node(self, node):
        return mariadb.prepare_node(self, node)

    def takes_sigterm(self, node):
        return mariadb.takes_sigterm(self, node)

    def is_up(self, node):
        return self.status(node, 'wsrep_local_state_comment') == 'Synced' and self.status(node, 'wsrep_ready') == 'ON'

    def overview(self):
        """A line with the state of each node."""
        def state(node):
            names = "'wsrep_cluster_size', 'wsrep_cluster_status', 'wsrep_local_state_comment', 'wsrep_last_committed', 'wsrep_ready'"
            try:
                return ' '.join(map('='.join, self.sql(node, f'show status where variable_name in ({names})')))
            except pymysql.MySQLError as error:
                return str(error)
        return '\n'.join(f'n{node}: {state(node)}' for node in self.nodes)

    def connect(self, node, **options):
        return pymysql.connect(unix_socket=self.socket(node), user='root', autocommit=True, max_allowed_packet=64 << 20,
                               **{'read_timeout': 300, 'write_timeout': 300, **options})

    def sql(self, node, *statements, database=None):
        """Runs the statements in one session; the rows of the last."""
        connection = self.connect(node, database=database)
        try:
            with connection.cursor() as cursor:
                for statement in statements:
                    cursor.execute(statement)
                return cursor.fetchall()
        finally:
            connection.close()

    def option(self, node, name, value):
        """
        Changes an option of the provider. A server of series 11 refuses to set wsrep_provider_options, and has a variable for most options;
        the others are set there as `carillon set` does it, without the second that the command takes to start.
        """
        variable = 'wsrep_provider_' + name.replace('.', '_')
        variables = dict(self.sql(node, "show variables like 'wsrep_provider_%'"))
        if variable in variables:
            self.sql(node, f'set global {variable} = {value}')
        elif 'wsrep_provider_pc_weight' not in variables:
            self.sql(node, f"set global wsrep_provider_options = '{name}={value}'")
        else:
            place = os.path.dirname(self.socket(node))
            state = f'{place}/state' if os.path.isdir(f'{place}/state') else f'{place}/data.carillon'
            with socket.socket(socket.AF_UNIX) as admin:
                admin.connect(f'{state}/admin.sock')
                admin.sendall(f'set {name}={value}\n'.encode())
                with admin.makefile('rb') as file:
                    answer = json.load(file)
            require('warnings' in answer, f'n{node} refuses {name}={value}: {answer}')

    def status(self, node, name):
        rows = self.sql(node, f"show global status like '{name}'")
        return rows[0][1] if rows else None

    def healthy(self, node):
        try:
            return Cluster.is_up(self, node) and self.status(node, 'wsrep_cluster_size') == str(len(self.nodes))
        except pymysql.MySQLError:
            return False

    def await_healthy(self, seconds=60, steady=0):
        """Waits until every node is synced in a cluster of full size, for `steady` seconds on end; returns when that began, in seconds."""
        start = since = time.monotonic()
        while True:
            if all(self.healthy(node) for node in self.nodes):
                if time.monotonic() - since >= steady:
                    return since - start
            else:
                since = time.monotonic()
            if time.monotonic() - start > seconds:
                raise Failure(f'{self.label}: not all nodes synced after {seconds} s:\n{self.overview()}')
            time.sleep(0.05)

    def anonymous_memory(self, pid):
        """RssAnon of a process, in MB."""
        with open(f'/proc/{pid}/status') as file:
            match = re.search(r'RssAnon:\s+(\d+)', file.read())
        if not match:
            raise ProcessLookupError(f'process {pid} has exited')
        return int(match[1]) / 1024

    def sidecars(self):
        return [pid for pid in map(self.sidecar, self.nodes) if pid]

    def snapshots(self, node):
        """How many snapshots the node took part in since it was made; a dump runs no script at the joiner."""
        with open(self.log_file(node), errors='replace') as file:
            return sum("Running: 'wsrep_sst_" in line or 'SST setting local position' in line for line in file)

    def signal(self, node, number, sidecar=False):
        os.kill(self.sidecar(node) if sidecar else self.pid(node), number)

    def cut(self, node):
        """Nothing passes between the node and the others, which need addresses of their own (ADDRESSES=own), until `mend`."""
        require(self.settings.get('ADDRESSES') == 'own', 'only a node with an address of its own can be cut off')
        address = self.address(node)
        iptables('-N', CUT_CHAIN)
        if 'RIG_WORKER' in os.environ:  # the other worker's nodes have the same addresses
            for protocol in ('tcp', 'udp'):
                iptables('-A', CUT_CHAIN, '-p', protocol, '-m', 'multiport', '!', '--ports', PORTS, '-j', 'RETURN')
        for own, others in (('-s', '-d'), ('-d', '-s')):
            for other in self.nodes:
                if other != node:
                    iptables('-A', CUT_CHAIN, own, address, others, self.address(other), '-j', 'DROP')
        iptables('-I', 'INPUT', '-i', 'lo', '-j', CUT_CHAIN)

    def mend(self):
        if not has_root_powers():
            return  # nothing can have been cut
        while iptables('-D', 'INPUT', '-i', 'lo', '-j', CUT_CHAIN, check=False):
            pass  # a run that was killed may have left one
        iptables('-F', CUT_CHAIN, check=False)
        iptables('-X', CUT_CHAIN, check=False)

    def log_position(self, node):
        return os.path.getsize(self.log_file(node))

    def log_since(self, node, position):
        with open(self.log_file(node), errors='replace') as file:
            file.seek(position)
            return file.read()

    def applied_ms(self, node, position):
        """How long the server took to apply the longest write set that it logged after `position`; 0 if the provider does not say."""
        spans = [int(span) for span in re.findall(r'Write set \d+.* was applied in (\d+) ms', self.log_since(node, position))]
        return max(spans, default=0)

    def drained(self, node):
        """Everything that was committed anywhere before the call is applied at `node` after it."""
        self.sql(node, 'set session wsrep_sync_wait = 15', 'select 1')

    def fingerprint(self, node, database):
        """(table, rows, checksum) of every base table."""
        self.drained(node)
        found = []
        for (table,) in self.sql(node, "select table_name from information_schema.tables where table_type = 'BASE TABLE' "
                                       f"and table_schema = '{database}' order by 1"):
            rows = self.sql(node, f'select count(*) from `{database}`.`{table}`')[0][0]
            found.append((table, rows, self.sql(node, f'checksum table `{database}`.`{table}` extended')[0][1]))
        return found

    def require_equal(self, database):
        """Fails unless all nodes hold the same rows; returns the number of tables."""
        first = self.fingerprint(1, database)
        for node in self.nodes[1:]:
            other = self.fingerprint(node, database)
            if other != first:
                differing = [pair for pair in zip(first, other) if pair[0] != pair[1]] or [(first, other)]
                raise Failure(f'{self.label}: n1 and n{node} differ: {differing[:3]}')
        return len(first)

    def sysbench(self, workload, threads, seconds, nodes=None, tables=4, size=10000, options=()):
        """One run; transactions, tps, average and 95th percentile (or another, with `--percentile`) in ms, errors that clients retry."""
        run = self.sysbench_start(workload, threads, seconds, nodes, tables, size, options)
        return self.sysbench_result(run)

    def sysbench_command(self, workload, nodes, tables, size, options):
        sockets = ','.join(self.socket(node) for node in nodes or self.nodes)
        # It draws ids at random: rarely one that the run before drew, too.
        ignored = f'{RETRIED},1062' if workload == 'oltp_insert' else RETRIED
        return ['sysbench', workload, f'--mysql-socket={sockets}', '--mysql-user=root', '--mysql-db=sb', f'--tables={tables}',
                f'--table-size={size}', '--auto-inc=off', '--rand-type=uniform', f'--mysql-ignore-errors={ignored}', *options]

    def sysbench_prepare(self, tables=4, size=10000):
        self.sql(1, 'drop database if exists sb', 'create database sb')
        command = self.sysbench_command('oltp_write_only', [1], tables, size, ['--threads=1', 'prepare'])
        run = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        if run.returncode != 0:
            raise Failure(f'{self.label}: sysbench prepare failed: {run.stdout[-500:]}')
        for node in self.nodes:
            self.drained(node)

    def sysbench_start(self, workload, threads, seconds, nodes=None, tables=4, size=10000, options=()):
        command = self.sysbench_command(workload, nodes, tables, size, [*options, f'--threads={threads}', f'--time={seconds}', 'run'])
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def sysbench_kill(self, run):
        """Ends a run early. The statements that it has sent can still commit, so this waits until its sessions have ended."""
        run.kill()
        sessions = "select 1 from information_schema.processlist where user = 'root' and db = 'sb'"
        until(lambda: not any(self.sql(node, sessions) for node in self.nodes), f'{self.label}: the sessions of sysbench have ended')

    def sysbench_result(self, run):
        text = run.communicate()[0]

        def number(pattern):
            match = re.search(pattern, text)
            if not match:
                raise Failure(f'{self.label}: sysbench failed: {text[-800:]}')
            return float(match[1])
        percentile = re.search(r'(\d+)th percentile:\s+([\d.]+)', text)
        return {'transactions': number(r'transactions:\s+(\d+)'), 'tps': number(r'transactions:\s+\d+\s+\(([\d.]+)'),
                'avg': number(r'avg:\s+([\d.]+)'), 'errors': number(r'ignored errors:\s+(\d+)'),
                f'p{percentile[1]}': float(percentile[2])}


class LogTail:
    """What the log of a node says from here on."""

    def __init__(self, cluster, node):
        self.cluster, self.node, self.position = cluster, node, cluster.log_position(node)

    def lines(self, pattern):
        return [line for line in self.cluster.log_since(self.node, self.position).splitlines() if re.search(pattern, line)]


def only_check(cluster, check, running=False, prepare=None):
    """
    Runs the one check of a bench on `cluster`, which begins empty (then `prepare` is called) and ends, or is `running` and stays; the exit
    status.
    """
    good = False
    try:
        if not running:
            cluster.wipe()
            if prepare:
                prepare()
            cluster.up()
        check()
        good = True
    except (Failure, pymysql.MySQLError) as failure:
        print(f'FAILED  {cluster.label}: {failure}', flush=True)
    finally:
        if not running:
            cluster.down()
    print('1 passed, 0 failed' if good else '0 passed, 1 failed')
    return 0 if good else 1


def ended_by_signal(*_):
    sys.exit(130)


# A `finally` that stops the servers runs on kill as it does on Ctrl-C.
signal.signal(signal.SIGTERM, ended_by_signal)
