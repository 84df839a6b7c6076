# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A build of MySQL that differs from the tested ones does not start, says what is off, or refuses what the plugin does not know."""
import pymysql
import pytest

from rig import mysql
from rig.changed_programs import changed_library, misspelt

pytestmark = [pytest.mark.full, pytest.mark.mysql_settings(nodes=1)]

PLUGIN = mysql.PLACE / 'dist/lib/libcarillon_mysql.so'


def test_unknown_statement_is_refused_if_it_writes(mysql_group):
    group = mysql_group
    group.stop(1)
    with changed_library(PLUGIN, misspelt('create_view', 'show_databases', 'my_crypt_genhash')):
        group.start(1, '--wsrep-new-cluster')
    assert 'The protection snapshot_account is off' in group.log_since(1, 0)
    group.sql(1, 'create database shop')
    with pytest.raises(pymysql.MySQLError, match=r"1235.*does not know the statement 'create_view'"):
        group.sql(1, 'create view shop.one as select 1')
    assert group.sql(1, "show databases like 'shop'") == (('shop',),)
    assert group.sql(1, 'set wsrep_on = off', 'create view shop.one as select 1', 'select * from shop.one') == ((1,),)


@pytest.mark.long
@pytest.mark.parametrize('names, expected', [
    (misspelt('sys_var9value_ptr'), 'does not export _ZN7sys_var9value_ptQ'),
    ({'_ZTV29IO_CACHE_binlog_cache_storage': '_ZTV20Binlog_cache_storage'}, 'keeps the rows of a transaction otherwise')])
def test_node_does_not_start(mysql_group, names, expected):
    mysql_group.stop(1)
    with changed_library(PLUGIN, names):
        mysql_group.launch(1, '--wsrep-new-cluster')
        assert mysql_group.await_end(1) == 1
    assert expected in mysql_group.log_since(1, 0)
    mysql_group.start(1, '--wsrep-new-cluster')
