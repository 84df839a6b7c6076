# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Ways to look at a node as operators do: HTTP, `carillon status`, a browser, and Prometheus."""
import http.client
import json
import os
import re
import socket
import subprocess
import urllib.parse
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from rig import ROOT, Cluster, require, until
from rig.endpoints import program, state_directory

Address = tuple[str, int]
PROMETHEUS_FILES = Path(ROOT, 'packaging/prometheus')
NO_ANSWER = 0


def get(address: Address, path: str, headers: dict[str, str] | None = None, seconds: float = 5) -> tuple[int, str]:
    """Status and body; NO_ANSWER if the connection is refused, or nothing comes in time."""
    try:
        with closing(http.client.HTTPConnection(*address, timeout=seconds)) as connection:
            connection.request('GET', path, headers=headers or {})
            response = connection.getresponse()
            return response.status, response.read().decode().strip()
    except (TimeoutError, ConnectionError):
        return NO_ANSWER, ''


def overview(address: Address) -> dict[str, Any]:
    status, body = get(address, '/api/status', seconds=30)  # the first request loads the classes for JSON
    require(status == 200, f'/api/status at {address} answers {status}: {body}')
    return json.loads(body)['overview']


def await_problem(address: Address, code: str, text: str, metric: str) -> None:
    """Waits until the node's status has such a problem, and its metrics have a line that begins with `metric`."""
    until(lambda: any(problem['code'] == code and text in problem['text'] for problem in overview(address)['problems']),
          f'status has the problem {code}', pause=0.2)
    until(lambda: f'\n{metric}' in get(address, '/metrics')[1], f'the metrics have {metric}', pause=0.2)


def carillon(cluster: Cluster, node: int, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Runs a command that asks the node."""
    return subprocess.run([program(cluster), *arguments, '--dir', state_directory(cluster, node)], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)


def install(*packages: str) -> None:
    subprocess.run([f'{ROOT}/build/install-packages', *packages], check=True)


@contextmanager
def browser() -> Iterator[Any]:
    """Selenium's driver of a headless Chromium, which asks nobody outside of this machine for anything."""
    install('chromium', 'chromium-driver', 'python3-selenium', 'fonts-dejavu-core')
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service
    options = webdriver.ChromeOptions()
    options.binary_location = '/usr/bin/chromium'
    for flag in ('headless', 'disable-gpu', 'disable-quic', 'no-first-run', 'disable-background-networking', 'disable-component-update',
                 'disable-sync', 'hide-scrollbars', 'no-proxy-server', *(['no-sandbox'] if os.geteuid() == 0 else [])):
        options.add_argument(f'--{flag}')
    options.set_capability('goog:loggingPrefs', {'browser': 'ALL'})
    with webdriver.Chrome(service=Service('/usr/bin/chromedriver'), options=options) as driver:
        yield driver


class Prometheus:
    """Debian's server with the packaged files, but for the targets, a scrape a second, and alerts that fire without delay."""

    def __init__(self, place: str, sidecars: list[Address], endpoints: list[Address]) -> None:
        install('prometheus')
        self.home = Path(place, 'prometheus')
        self.home.mkdir()
        targets = iter([sidecars, endpoints])
        text = re.sub(r'targets: .*', lambda _: f'targets: {[f"{host}:{port}" for host, port in next(targets)]}',
                      (PROMETHEUS_FILES / 'prometheus.yml').read_text())
        (self.home / 'prometheus.yml').write_text(text.replace('15s', '1s'))
        (self.home / 'alerts.yml').write_text(re.sub(r'for: \w+', 'for: 0s', (PROMETHEUS_FILES / 'alerts.yml').read_text()))
        (self.home / 'carillon.token').write_text('not needed on loopback')
        with socket.create_server(('127.0.0.1', 0)) as free:
            self.address: Address = free.getsockname()

    @contextmanager
    def running(self) -> Iterator['Prometheus']:
        command = ['prometheus', f'--config.file={self.home}/prometheus.yml', f'--storage.tsdb.path={self.home}/data',
                   f'--web.listen-address={self.address[0]}:{self.address[1]}']
        with open(self.home / 'log', 'w') as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
            try:
                until(lambda: get(self.address, '/-/ready')[0] == 200, 'Prometheus is ready', pause=0.2)
                yield self
            finally:
                process.terminate()

    def query(self, expression: str) -> list[dict[str, Any]]:
        status, body = get(self.address, '/api/v1/query?' + urllib.parse.urlencode({'query': expression}))
        require(status == 200, f'{expression}: {body}')
        return json.loads(body)['data']['result']

    def firing(self) -> set[str]:
        return {one['metric']['alertname'] for one in self.query('ALERTS{alertstate="firing"}')}
