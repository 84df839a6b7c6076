# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Monitoring looks into the appliers' sessions while these begin and end their statements."""
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from rig.mysql_clients import Writers, fresh, run

READERS, SECONDS = 4, 45
# A loop within the server reads far more often than a client could.
PROCEDURE = ('create procedure look(times int) while times > 0 do '
             'select count(*) into @sessions from information_schema.processlist; set times = times - 1; end while')
OTHER_VIEWS = ('show full processlist', 'select * from performance_schema.processlist', 'select * from performance_schema.threads',
               'select * from information_schema.innodb_trx', 'show engine innodb status', 'show global status',
               'select count(*) from performance_schema.status_by_thread', 'select count(*) from performance_schema.variables_by_thread')


def of_series(series, tier):
    return pytest.param(series, marks=[tier, pytest.mark.mysql_settings(series=(series, series))])


@pytest.mark.parametrize('series', [of_series('8.4', pytest.mark.full), *(of_series(each, pytest.mark.long) for each in ('8.0', '9.7'))])
def test_server_survives_readers_of_the_process_list(mysql_group, series):
    assert mysql_group.value(2, 'select version()').startswith(series)
    fresh(mysql_group, 'monitoring', PROCEDURE)
    end = time.monotonic() + SECONDS

    def read(_):
        with mysql_group.connect(2, database='monitoring') as connection:
            while time.monotonic() < end:
                run(connection, 'call look(2000)', *OTHER_VIEWS)
    with Writers(mysql_group, 'w', [1]) as writers, ThreadPoolExecutor(READERS) as readers:
        list(readers.map(read, range(READERS)))
        writers.await_commits([1])
    writers.judge()
