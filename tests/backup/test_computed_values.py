# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A restore replays DDL that has given rows random values, and must arrive at the same ones."""
import pytest

from rig.backups import Site, server_directory

pytestmark = [pytest.mark.full, pytest.mark.mariadb]


def test_replay_gives_rows_their_former_numbers_and_identifiers(site: Site) -> None:
    site.await_restorable()
    site.sql(1, 'create database shop', 'create table shop.t (n int)', 'insert into shop.t values (3), (1), (2)',
             'alter table shop.t add id serial, add u uuid default uuid(), add r double default rand()')
    site.on_node(1, 'backup', 'now').finish()
    scratch = server_directory(site.directory / 'scratch')
    assert site.on_node(1, 'backup', 'verify', '--json', f'--scratch-dir={scratch}').json()['compared']
