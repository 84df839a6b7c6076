# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Distributions of other versions of this program, built from the repository's history."""
import hashlib
import os
import shutil
import subprocess

from rig import ROOT, Failure, require
from rig.host import shared_scratch

with open(os.path.join(ROOT, 'build/last-release'), encoding='ascii') as last_release:
    RELEASED_VERSION, RELEASED = last_release.read().split()
NEXT = os.path.join(ROOT, 'tests/deployment/next-version.patch')
# Nothing of it is in a distribution.
BESIDE = ('bench', 'docs', 'README.md')


def git(*arguments):
    run = subprocess.run(['git', '-c', 'safe.directory=*', '-C', ROOT, *arguments], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                         check=False)
    require(run.returncode == 0, f'git {" ".join(arguments)}: {run.stderr.decode().strip()}')
    return run.stdout


def build(home, commit, *changes):
    """The distribution of `commit` with `changes`, patches as bytes; what was built once is kept in `home`."""
    sources = [line for line in git('ls-tree', commit).splitlines() if line.split(b'\t')[1].decode() not in BESIDE]
    target = os.path.join(home, hashlib.sha256(b'\n'.join([*sources, *changes])).hexdigest()[:12])
    if os.path.exists(os.path.join(target, 'dist')):
        return os.path.join(target, 'dist')
    tree = os.path.join(target, 'tree')
    shutil.rmtree(target, ignore_errors=True)
    os.makedirs(tree)
    subprocess.run(['tar', '-x', '-C', tree], input=git('archive', commit), check=True)
    for change in changes:
        outside = {**os.environ, 'GIT_CEILING_DIRECTORIES': target}  # where there is no repository, only files are changed
        applied = subprocess.run(['git', 'apply', '--whitespace=nowarn', '-'], cwd=tree, env=outside, input=change,
                                 stderr=subprocess.PIPE, check=False)
        require(applied.returncode == 0, f'a patch does not fit {commit}: {applied.stderr.decode().strip()}')
    log = os.path.join(target, 'build.log')
    with open(log, 'w') as out:
        built = subprocess.run(['mvn', '-B', '-ntp', '-DskipTests', 'package'], cwd=tree, stdin=subprocess.DEVNULL, stdout=out,
                               stderr=subprocess.STDOUT, check=False)
    if built.returncode != 0:
        raise Failure(f'{commit} cannot be built, see {log}')
    os.rename(os.path.join(tree, 'dist'), os.path.join(target, 'dist'))
    shutil.rmtree(tree)
    return os.path.join(target, 'dist')


def following(home):
    """This checkout as it is, with one more message and one more field in a newer version of the protocol."""
    changes = [git('diff', '--binary', 'HEAD', '--', '.', *(f':!{name}' for name in BESIDE))]
    with open(NEXT, 'rb') as patch:
        changes.append(patch.read())
    return build(home, 'HEAD', *filter(None, changes))


def released():
    """The directory with the sources of the last release, and with its package in target/."""
    tree = f'{shared_scratch("bench")}/released-{RELEASED}'
    if not os.path.exists(f'{tree}/built'):
        os.makedirs(tree, exist_ok=True)
        subprocess.run(['tar', '-x', '-C', tree], input=git('archive', RELEASED), check=True)
        subprocess.run('mvn -B -ntp -q -DskipTests package && touch built', shell=True, cwd=tree, stdin=subprocess.DEVNULL, check=True)
    return tree
