# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The tests of endpoints run before MariaDB, or with SERVER_KIND=mysql before stock MySQL; MYSQL_BASEDIR then chooses its version."""
import os
import re

from rig import require

KIND = os.environ.get('SERVER_KIND', 'mariadb')
require(KIND in ('mariadb', 'mysql'), f'SERVER_KIND is {KIND}: give mariadb or mysql')
IS_MYSQL = KIND == 'mysql'

ONLY_MARIADB = re.compile(r'returning |tx_isolation|nextval|lastval|value for|create sequence|begin not atomic|execute immediate'
                          r'|set statement|oracle|wsrep_on|wsrep_trx_fragment|innodb_snapshot_isolation'
                          r'|binlog_row_image|from concat|default \(@|execute \w+ using [^@]', re.IGNORECASE)
# Returns when the server has applied all that was committed before. MySQL waits only where a statement opens a table.
CATCH_UP = 'SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM mysql.plugin' if IS_MYSQL else 'SET wsrep_sync_wait = 15; SELECT 1'
ISOLATION = '@@transaction_isolation' if IS_MYSQL else '@@tx_isolation'


def is_understood(sql: object) -> bool:
    """Whether the servers of this run have the statements in the text of `sql`."""
    return not (IS_MYSQL and ONLY_MARIADB.search(str(sql)))


def numbers(first: int, last: int) -> str:
    """A table with these numbers in its column seq."""
    if not IS_MYSQL:
        return f'seq_{first}_to_{last}'
    return (f"(select n + {first - 1} as seq from json_table(concat('[0', repeat(',0', {last - first}), ']'), '$[*]' "
            'columns (n for ordinality)) n) numbers')
