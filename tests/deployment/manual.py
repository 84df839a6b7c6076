# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the commands of a page of the manual on Debian machines, as the page says.

They are made of directories and namespaces (tests/rig/machines.py), as root. A comment before each block, which no reader sees, says
where it runs; a block without one fails, and so does a command within the text that no block has. N is a machine, or several:
    <!-- machines 4 -->                the page continues on this number of new machines, which have MariaDB; root has the package
    <!-- machines 3 for MySQL -->      likewise, without a server; apt finds MySQL's first version of tests/rig/mysql_packages.py
    <!-- in the checkout -->           the page begins with n1, which is this machine, in the directory of ./quickstart
    <!-- MySQL 8.4.2 is released -->   from here on apt finds that version
    <!-- reference -->                 the rest of the page only names statements, so those within its text need no block
    <!-- run by tests/run NAME -->     the block needs more than these machines have, so that command runs it
    <!-- as in PAGE: HEADING -->       they are brought there by that section
    <!-- N: -->                        the block's commands succeed there, one after the other
    <!-- N: command -->                so does this one: what breaks something, or looks at what came of it
    <!-- N in DIR: -->                 likewise, in another directory than root's own
    <!-- N soon: command -->           it will, within three minutes
    <!-- N fails: -->                  the block's last command does not succeed
    <!-- N file /path: -->             the block is that file, or what is behind the colon
    <!-- N options: -->                these provider options are added to the line that `carillon init`, `join` or by-hand.md has written
    <!-- N from n1: path -->           the file or directory is brought there from another machine, as by scp
    <!-- N lose power -->              and are switched on again
    <!-- N says: -->                   the line is in the last output, or in the journal, of one of them; ... stands for anything
    <!-- N prints: -->                 the block is the whole last output, but for times, ids and versions; ... stands for anything
In `carillon join TOKEN` and `carillon secure TOKEN`, TOKEN is the next one of the tokens that a command has printed last.
"""
import os
import re
import shutil
import subprocess
import time
from pathlib import Path

from rig import ROOT, Failure, host, machines, mysql_packages, require
from rig.machines import Image, Machine

PLACE = os.environ.get('RIG', host.shared_scratch('bench') + '/package')
PAGES = ('install.md', 'operate.md', 'security.md', 'clients.md', 'endpoint.md', 'recover.md', 'migrate.md', 'troubleshooting.md',
         'guarantees.md', 'comparison.md', 'glossary.md', 'mysql.md', 'check.md', 'monitoring.md',
         'tutorial.md', 'mysql-replica.md', 'backup.md', 'upgrade.md', 'files.md', 'messages.md', 'endpoint-reference.md',
         'mysql-reference.md', 'by-hand.md')
OPTION_FILES = ('/etc/mysql/mariadb.conf.d/zz-carillon.cnf', '/etc/mysql/mariadb.conf.d/70-carillon.cnf')
COMMENT = re.compile(r'<!-- (.*?) -->', re.DOTALL)
WHERE = re.compile(r'(n\d(?: n\d)*)(?: (soon|fails|says|prints|options|file /\S+|from n\d|in /\S+))?:\s*(.*)', re.DOTALL)
POWER = re.compile(r'(n\d(?: n\d)*) loses? power')
MACHINES = re.compile(r'machines (\d)( for MySQL)?')
RELEASE = re.compile(r'MySQL ([\d.]+) is released')
NOT_RUN_HERE = re.compile(r'reference|run by tests/run \S+')
CHECKOUT = re.compile('in the checkout')
VARYING = re.compile(r'(?m)\x1b\[\d+m|^(process|group|log|links|scrub|backup|archive) .*|\d{4}-\d\d-\d\d[ T][\d:]+Z?|\d\d:\d\d:\d\d\.\d+'
                     r'|(connection|write set|after|for|MariaDB|visits|pid) \d[\d.]*|seqnos? \d+( to \d+)?|^\d+(?=  \d{4}-)'
                     r'|\S+(?=@localhost from)')
SECTION = re.compile(r'as in (\S+): (.*)')
# Within the text; what is only named there needs no test.
COMMANDS = re.compile(r'(carillon|systemctl|journalctl|mariadb|mysql|mysqld|mysqldump|apt|apt-get|rm|ss) \S|galera_new_cluster$'
                      r'|(?i:set|flush|show|change|start|stop) \w+ ?')


class Step:
    """A comment, and the block that follows it."""

    def __init__(self, line, section, comment, block):
        self.line, self.section, self.comment, self.block = line, section, comment, block


def text_of(page):
    with open(os.path.join(ROOT, 'docs', page), encoding='utf-8') as file:
        return file.read()


def steps_of(page):
    """In their order; a block without a comment has one that is None."""
    lines = text_of(page).split('\n')
    steps, section, at = [], None, 0
    while at < len(lines):
        start, comment, block = at, None, []
        if lines[at].startswith('```'):  # shown only, even where its lines are indented
            at = lines.index('```', at + 1) + 1
            continue
        if lines[at].startswith('#'):
            section = lines[at].lstrip('# ')
        elif lines[at].startswith('<!-- '):
            while not lines[at].endswith('-->'):
                at += 1
            comment = COMMENT.fullmatch('\n'.join(lines[start:at + 1]))[1]
            at += 1
            while at < len(lines) and not lines[at]:
                at += 1
        while at < len(lines) and (lines[at].startswith('    ') or block and not lines[at]):
            block.append(lines[at][4:])
            at += 1
        if comment is not None or block:
            steps.append(Step(start + 1, section, comment, '\n'.join(block).rstrip()))
        else:
            at = start + 1
    return steps


def parts_of(page):
    """The steps from each comment that makes new machines up to the next one. No part depends on another."""
    steps = steps_of(page)
    starts = [index for index, step in enumerate(steps) if MACHINES.fullmatch(step.comment or '')]
    return [steps[start:end] for start, end in zip(starts, [*starts[1:], None])]


def unknown(page):
    """What the page has and nobody runs."""
    steps = steps_of(page)
    for step in steps:
        kinds = (WHERE, POWER, MACHINES, SECTION, RELEASE, NOT_RUN_HERE, CHECKOUT)
        known = step.comment is not None and any(kind.fullmatch(step.comment) for kind in kinds)
        if not known:
            yield f'docs/{page}:{step.line}: nothing says where this runs: {step.comment or step.block}'
    run = '\n'.join(f'{step.comment}\n{step.block}' for other in {*PAGES, page} for step in steps_of(other)).lower()
    instructions = text_of(page).split('<!-- reference -->')[0]
    for code in re.findall(r'`([^`\n]+)`', re.sub(r'(?m)^    .*$', '', COMMENT.sub('', instructions))):
        if COMMANDS.match(code) and code.lower() not in run:
            yield f'docs/{page}: no block runs `{code}`'


class Checkout:
    """This machine, with a shell that keeps its exported variables from step to step."""

    name, init = 'n1', None

    def __init__(self):
        require(not os.path.exists(host.shared_scratch('quickstart')), 'a cluster of ./quickstart exists, which the page would remove')
        os.makedirs(PLACE, exist_ok=True)
        self.exported = f'{PLACE}/exported'
        Path(self.exported).write_text('', encoding='utf-8')

    def shell(self, script):
        script = f'. {self.exported}; trap "export -p >{self.exported}" EXIT\n{script}'
        return subprocess.run(['bash', '-e', '-o', 'pipefail', '-c', script], cwd=ROOT, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, check=False, timeout=900)

    @staticmethod
    def save_logs(prefix):
        for log in Path(host.shared_scratch('quickstart')).glob('n?/*.log'):
            shutil.copyfile(log, f'{prefix}.{log.parent.name}.{log.name}')

    def end(self):
        self.shell('./quickstart wipe')


def pattern_of(text):
    return '.*?'.join(re.escape(part.strip()) for part in re.sub(r'\s+', ' ', text).split('...'))


class Page:
    """One page and its machines."""

    soon_s = 180

    def __init__(self, name, debian):
        self.name, self.debian, self.steps = name, debian, steps_of(name)
        self.machines, self.said, self.tokens = {}, {}, []

    def run(self, steps):
        try:
            self.follow(steps, self.name)
        except Failure:
            self.save_journals()
            raise
        finally:
            self.end_machines()

    def end_machines(self):
        while self.machines:
            self.machines.popitem()[1].end()
        self.said.clear()

    def save_journals(self):
        if isinstance(self.machines.get(Checkout.name), Checkout):
            Checkout.save_logs(f'{PLACE}/{self.name}')
        machines.save_journals(self.machines.values(), f'{PLACE}/{self.name}')

    def follow(self, steps, page):
        for step in steps:
            began = time.monotonic()
            try:
                self.take(step)
            except (Failure, subprocess.TimeoutExpired) as failure:
                raise Failure(f'docs/{page}:{step.line}: {failure}') from failure
            print(f'        {page}:{step.line} {time.monotonic() - began:.1f} s', flush=True)

    def take(self, step):
        require(step.comment, f'nothing says where this runs: {step.block}')
        if count := MACHINES.fullmatch(step.comment):
            self.begin(int(count[1]), for_mysql=bool(count[2]))
        elif CHECKOUT.fullmatch(step.comment):
            self.machines['n1'] = Checkout()
        elif version := RELEASE.fullmatch(step.comment):
            for machine in self.machines.values():
                mysql_packages.release(machine, version[1])
        elif section := SECTION.fullmatch(step.comment):
            found = [other for other in steps_of(section[1]) if other.section == section[2]]
            require(found, 'there is no such section')
            self.follow(found, section[1])
        elif power := POWER.fullmatch(step.comment):
            lost = [self.machines[name] for name in power[1].split()]
            for machine in lost:
                machine.lose_power()
            for machine in lost:
                machine.switch_on()
            for machine in lost:
                machine.await_up()
        elif not NOT_RUN_HERE.fullmatch(step.comment):
            names, how, command = WHERE.fullmatch(step.comment).groups()
            require(bool(command) != bool(step.block), 'either the comment has a command, or there is a block')
            found = [self.machines[name] for name in names.split()]
            if how == 'says':
                self.quoted(found, command or step.block)
                return
            for machine in found:
                self.act(machine, how or '', command or step.block)

    def begin(self, count, for_mysql):
        self.end_machines()
        image = mysql_packages.MysqlImage(PLACE, self.debian) if for_mysql else Image(
            PLACE, 'balanced', ('socat', 'openssl', 'procps', 'curl', 'haproxy', 'keepalived'), machines.server(PLACE, self.debian))
        image.make()
        for number in range(1, count + 1):
            machine = Machine(PLACE, f'n{number}', image, f'10.0.0.{number}')
            self.machines[machine.name] = machine
            shutil.copy(machines.package(), machine.path('/root'))
            if for_mysql:
                mysql_packages.release(machine, mysql_packages.VERSIONS[0])
            machine.boot()

    def act(self, machine, how, text):
        kind, _, where = how.partition(' ')
        if kind == 'from':
            packed = self.machines[where].do('sh', '-c', f'tar -c {text} --absolute-names | base64')
            require(machine.shell('base64 -d | tar -x --absolute-names', packed).returncode == 0, f'{text} is not there')
        elif kind == 'prints':
            said = self.said[machine.name]
            require(re.fullmatch(pattern_of(VARYING.sub('', text)), ' '.join(VARYING.sub('', said).split())), f'it printed:\n{said}')
        elif kind == 'options':
            path = next(filter(machine.has, OPTION_FILES))
            changed, count = re.subn(r'(?m)^(wsrep_provider_options *= *".*)"$', lambda line: f'{line[1]}; {text}"', machine.read(path))
            require(count == 1, f'{path} lacks the one line of provider options in quotes')
            machine.write(path, changed)
        elif kind == 'file':
            machine.write(where, text + '\n')
        else:
            self.command(machine, kind, f'cd {where}\n{text}' if kind == 'in' else text)

    def command(self, machine, kind, text):
        text = re.sub(r'(carillon (?:join|secure)) TOKEN', lambda found: f'{found[1]} {self.tokens.pop(0)}', text)
        end = time.monotonic() + self.soon_s
        while True:
            ran = machine.shell(text)
            self.said[machine.name] = ran.stdout
            self.tokens = re.findall(r'carillon1_\S+', ran.stdout) or self.tokens
            if (ran.returncode == 0) != (kind == 'fails'):
                return
            require(kind == 'soon' and time.monotonic() < end, f'on {machine.name}, status {ran.returncode}:\n{text}\n{ran.stdout[-2000:]}'
                    + machine.shell('journalctl -n 40 --no-pager | cut -c 1-300').stdout)
            time.sleep(0.1)

    def quoted(self, found, text):
        said = ''.join(self.said.get(machine.name, '') + machine.shell('journalctl --no-pager').stdout for machine in found)
        require(re.search(pattern_of(text), re.sub(r'\s+', ' ', said)),
                f'{", ".join(machine.name for machine in found)} did not say: {text}')
