# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A real S3 store behind HTTPS, and what operators are told when the store or its settings are wrong."""
import pytest

from rig import observers, until
from rig.backups import PATIENCE_S, write_key
from rig.s3 import SECRET_KEY, Fault

from backup.bank import banking, require_restores, take_note

pytestmark = pytest.mark.long


def refusal(site, place):
    """What a restore says, which must not have begun."""
    data = site.new_data_directory()
    said = site.start_restore(data, place=place).refusal()
    assert list(data.iterdir()) == [] and SECRET_KEY not in said
    return said


def problems(site):
    return ' '.join(each['text'] for each in observers.overview(site.cluster.http(1))['problems'] if each['code'] == 'backup-failing')


@pytest.mark.store(has_tls=True)
def test_https_works_with_a_private_authority_and_each_wrong_setting_is_named(site, store):
    with banking(site):
        note = take_note(site)
        site.await_restorable(note.seqno)
    site.lose(1)
    require_restores(site, note)

    for setting, value in (('ca_file', ''), ('access_key', 'stranger'), ('secret_key', f'{SECRET_KEY}x')):
        assert setting in refusal(site, site.place._replace(s3_file=store.s3_file('wrong.conf', **{setting: value})))
    assert 'Create the bucket' in refusal(site, site.place._replace(address='s3://missing/shop'))
    assert 'has no backup' in refusal(site, site.place._replace(address=site.place.address[:-1]))
    for key_file in (None, write_key(site.directory / 'other.key')):
        assert 'is encrypted with' in refusal(site, site.place._replace(key_file=key_file))


def test_store_that_hangs_gives_errors_and_keeps_no_commit_waiting(site, store):
    with banking(site) as bank:
        with store.faulty(Fault.HANG):
            assert 'has not answered' in refusal(site, site.place)
            until(lambda: 'has not answered' in problems(site), 'the status names the store', PATIENCE_S, 1)
            bank.await_commits()
            note = take_note(site)
        site.await_restorable(note.seqno)
        until(lambda: not problems(site), 'the problem has gone', PATIENCE_S, 1)
    assert bank.errors == []
    require_restores(site, note)


def test_node_reports_wrong_access_keys_and_continues_when_the_file_is_corrected(site, store):
    with banking(site):
        site.cluster.option(1, 'carillon.backup.s3_file', store.s3_file('new.conf', secret_key=f'{SECRET_KEY}x'))
        until(lambda: 'secret_key' in problems(site), 'the status names the keys', PATIENCE_S, 1)
        assert SECRET_KEY not in problems(site) + site.cluster.log_since(1, 0)
        store.s3_file('new.conf')
        site.await_restorable()
    assert len(site.timeline()['spans']) == 1
