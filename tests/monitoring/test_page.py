# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The live page in Chromium, on a real cluster. With SCREENSHOTS=DIRECTORY the pictures of its steps are kept there."""
import os
import re
import shutil
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pymysql
import pytest

from monitoring.watched_site import write_sst_scripts, writers
from rig import Cluster, until
from rig.endpoints import Endpoint, options_of_servers
from rig.host import worker_port
from rig.observers import browser, carillon
from schema_changes import shop

pytestmark = pytest.mark.long
EVIL = '<img src=x onerror=alert(1)>'
EVIL_KEY = '</code><script>alert(2)</script>'
WIDE, NARROW = 1280, 390
SALE = "insert into shop.orders (note) values ('a sale')"


class Page:
    def __init__(self, driver, cluster, pictures):
        self.driver, self.cluster, self.pictures = driver, cluster, pictures

    def text(self, selector):
        """A connection that the browser has opened in advance holds the answer for load balancers, which reloads the page."""
        return self.driver.execute_script('return document.querySelector(arguments[0])?.textContent', selector)

    def await_text(self, selector, wanted, seconds=30):
        until(lambda: wanted in (self.text(selector) or ''), f'{selector} shows {wanted}', seconds, 0.1)

    def emulate(self, width, scheme='light', height=900):
        self.driver.execute_cdp_cmd('Emulation.setEmulatedMedia', {'features': [{'name': 'prefers-color-scheme', 'value': scheme}]})
        self.driver.execute_cdp_cmd('Emulation.setDeviceMetricsOverride',
                                    {'width': width, 'height': height, 'deviceScaleFactor': 1, 'mobile': False})
        self.driver.execute_async_script('requestAnimationFrame(() => requestAnimationFrame(arguments[0]))')

    def photograph(self, name):
        """Nothing may stick out sideways, wide or narrow."""
        for width, scheme in ((WIDE, 'light'), (NARROW, 'dark')):
            self.emulate(width, scheme)
            self.emulate(width, scheme, self.driver.execute_script('return document.body.scrollHeight'))
            self.driver.save_screenshot(f'{self.pictures}/{name}-{width}.png')
            assert self.driver.execute_script('return document.documentElement.scrollWidth') <= width


@pytest.fixture(scope='module')
def page(shared_place):
    cluster = Cluster('carillon', RIG=f'{shared_place}/rig', BASE=str(worker_port(20700)), SST='held', POOL='64M',
                      START_FROM='nothing', **options_of_servers(shared_place))
    write_sst_scripts(cluster.settings['RIG'])
    try:
        cluster.up()
        shop.create(cluster)
        cluster.sql(1, 'create table shop.orders (id serial primary key, note text)')
        with browser() as driver, Endpoint(cluster, 1) as endpoint, endpoint.connect() as session, writers(cluster, SALE, 1, 2):
            session.query('create temporary table shop.cart (id int)')
            driver.get('http://%s:%d/ui' % cluster.http(1))
            yield Page(driver, cluster, os.environ.get('SCREENSHOTS', shared_place))
    finally:
        cluster.down()


def test_it_shows_a_healthy_cluster(page):
    page.await_text('h1', 'The cluster takes writes, and survives 1 more failure.')
    page.await_text('#sessions', 'no: temporary table')
    page.await_text('#links', 'n2 → n3')
    assert page.text('#problems') == ''
    assert [page.text('#ring').count(word) for word in ('Synced', 'writer', 'token')] == [6, 1, 1]
    until(lambda: page.driver.execute_script('return curves.plots.length && curves.plots[0].data[2].filter(value => value > 0).length') > 5,
          'the commits of n2 are drawn', pause=0.2)
    page.photograph('healthy')


def test_names_and_keys_stay_text(page):
    cluster = page.cluster
    cluster.sql(1, f'create table shop.`{EVIL}` (id varbinary(60) primary key, n int)',
                f"insert into shop.`{EVIL}` values ('{EVIL_KEY}', 0)")
    cluster.drained(2)
    with cluster.connect(2) as loser:
        loser.begin()
        loser.query(f'update shop.`{EVIL}` set n = 2')
        cluster.sql(1, f'update shop.`{EVIL}` set n = 1')
        cluster.drained(2)
        with pytest.raises(pymysql.OperationalError):
            loser.commit()
    page.await_text('#conflicts', EVIL)
    cells = page.driver.execute_script("return [...document.querySelector('#conflicts tbody tr').cells].map(cell => cell.textContent)")
    assert cells[1] == f'shop.{EVIL}' and EVIL_KEY in cells[2] and cells[3].startswith('n1') and cells[4].startswith('n2'), cells
    assert page.driver.execute_script("return document.querySelectorAll('main img, main script').length") == 0


def test_a_killed_node_is_missing_and_then_catches_up(page):
    build_gate(page.cluster)
    page.cluster.kill(3)
    page.await_text('h1', 'survives no further failure', 5)
    page.await_text('#problems', 'n3 is missing: its connection was closed, as after a crash.', 5)
    assert 'gone: n3' in page.text('#history') and 'Missing' in page.text('#ring')
    page.driver.refresh()
    page.await_text('h1', 'survives no further failure')
    until(lambda: 'n3' in page.driver.execute_script('return curves.names'), 'a new page draws the past of n3', pause=0.2)
    page.photograph('killed')
    by_keyboard(page)
    before = int(page.cluster.status(1, 'wsrep_last_committed'))
    until(lambda: int(page.cluster.status(1, 'wsrep_last_committed')) > before + 30000, 'n3 has missed much', 120, 0.5)
    with started_behind_gate(page.cluster):
        page.await_text('#transfers', 'n3 catches up from the log')
        page.photograph('catching-up')
    page.await_text('h1', 'survives 1 more failure')


def build_gate(cluster):
    """Only n3 gets a trigger, which holds the applier of a row of shop.gate for as long as a variable says so."""
    cluster.sql(1, 'create table shop.gate (id int primary key)')
    cluster.drained(3)
    cluster.sql(3, 'set wsrep_on = OFF',
                'create trigger shop.hold before insert on shop.gate for each row '
                'while @@global.slow_query_log do do sleep(0.05); end while')


@contextmanager
def started_behind_gate(cluster):
    """Starts n3, which cannot catch up before the block ends. Left alone, it may do so between two updates of the page."""
    cluster.sql(1, 'insert into shop.gate values (1)')
    cluster.settings['EXTRA3'] = '--slave-run-triggers-for-rbr=YES --slow-query-log=ON'
    with ThreadPoolExecutor() as pool:
        start = pool.submit(cluster.start, 3)
        try:
            yield
        finally:
            cluster.sql(3, 'set global slow_query_log = OFF')
        start.result()
    del cluster.settings['EXTRA3']
    cluster.sql(3, 'set wsrep_on = OFF', 'set global slave_run_triggers_for_rbr = NO', 'drop trigger shop.hold')


def by_keyboard(page):
    """The button that copies the command is reached, and keeps the focus while the page changes."""
    from selenium.webdriver import ActionChains, Keys
    ActionChains(page.driver).send_keys(Keys.TAB * 7, Keys.ENTER).perform()
    shown = page.driver.execute_script('return latest.timeMs')
    until(lambda: page.driver.execute_script('return latest.timeMs') > shown + 1000, 'the page is updated', pause=0.2)
    assert page.driver.switch_to.active_element.accessible_name == 'Copy the command systemctl start mariadb'
    assert page.driver.execute_script('return getSelection().toString()') == 'systemctl start mariadb'


def test_a_snapshot_shows_its_time_left(page):
    cluster = page.cluster
    cluster.stop(3)
    cluster.sql(1, 'use shop', "insert into orders (note) select repeat('x', 5000) from seq_1_to_10000")
    for name in ('data', 'data.carillon'):
        shutil.rmtree(Path(cluster.socket(3)).with_name(name))
    with ThreadPoolExecutor() as pool:
        start = pool.submit(cluster.start, 3)
        until(lambda: re.search(r'n3 receives a snapshot from n\d.* of about .* s left', page.text('#transfers')),
              'the snapshot is shown', 60, 0.1)
        status = carillon(cluster, 2, 'status').stdout
        assert '[#' in status and ' of about ' in status, status
        page.photograph('snapshot')
        start.result()
    cluster.await_healthy()


def test_running_ddl_is_shown(page):
    with shop.open_ddl(page.cluster, shop.INDEX):
        page.await_text('#ddl', 'writes to other tables pass')
        assert 'create index by_name on item' in page.text('#ddl')
        page.photograph('ddl')


def test_it_loads_nothing_from_outside_and_logs_no_error(page):
    origin = 'http://%s:%d/' % page.cluster.http(1)
    loaded = page.driver.execute_script("return performance.getEntriesByType('resource').map(entry => entry.name)")
    assert [address for address in loaded if not address.startswith(origin)] == []
    # The page connects again if a connection that the browser has opened in advance holds the answer for load balancers.
    assert [entry for entry in page.driver.get_log('browser') if 'MIME type ("text/plain")' not in entry['message']] == []


def test_it_says_when_its_node_is_gone(page):
    page.driver.get('http://%s:%d/ui/' % page.cluster.http(3))
    page.await_text('#where', 'seen from n3')
    page.cluster.kill(3)
    page.await_text('h1', 'n3 does not answer', 5)
    page.photograph('outdated')
