# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The management controller (BMC) of a machine of machines.py. It switches the power, and speaks as much Redfish as that needs."""
import base64
import json
import socketserver
import ssl
import threading
import time
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from rig import until
from rig.machines import BOOT_S, HUB, Machine, run

USER = 'admin'
SYSTEM = '/redfish/v1/Systems/1'
RESET = f'{SYSTEM}/Actions/ComputerSystem.Reset'


def make_certificate(place: str, addresses: list[str]) -> tuple[str, str]:
    """A certificate for these addresses that is its own CA, and its key."""
    certificate, key = f'{place}/bmc.crt', f'{place}/bmc.key'
    run('openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', '2', '-subj', '/CN=BMC',
        '-addext', f'subjectAltName={",".join(f"IP:{address}" for address in addresses)}', '-keyout', key, '-out', certificate)
    return certificate, key


class Power:
    """
    The power switch of a machine that has the address `address`. A machine that is switched on stays in its firmware until `boot`.
    A real machine needs a minute there, and Pacemaker shuts down on a node that is back before its STONITH is known to be over.
    """

    def __init__(self, machine: Machine, address: str) -> None:
        self.machine, self.address = machine, address
        self.is_on = True
        self.lock = threading.Lock()

    def off(self) -> None:
        """The link goes first, so that no connection is closed in order. The addresses go last, as they would with the kernel."""
        name = self.machine.name
        with self.lock:
            if self.machine.init:
                run('ip', '-n', HUB, 'link', 'set', f'to-{name}', 'down')
                self.machine.lose_power()
                run('ip', '-n', name, '-4', 'address', 'flush', 'dev', 'eth0')
            self.is_on = False

    def on(self) -> None:
        self.is_on = True

    def is_in_firmware(self) -> bool:
        with self.lock:
            return self.is_on and not self.machine.init

    def boot(self) -> None:
        """Returns while systemd still starts the services."""
        machine = self.machine
        with self.lock:
            run('ip', '-n', machine.name, 'address', 'add', f'{self.address}/24', 'dev', 'eth0')
            run('ip', '-n', HUB, 'link', 'set', f'to-{machine.name}', 'up')
            machine.switch_on()
            until(self.find_systemd, f'{machine.name} boots', BOOT_S)

    def find_systemd(self) -> bool:
        pid = self.machine.process.pid
        child = Path(f'/proc/{pid}/task/{pid}/children').read_text().strip()
        if child and Path(f'/proc/{child}/comm').read_text() == 'systemd\n':
            self.machine.init = child
        return bool(self.machine.init)


class Bmc(ThreadingHTTPServer):
    """Listens at `address` of the calling thread's network namespace. `cuts` has the times at which a client had cut the power."""

    def __init__(self, power: Power, address: str, password: str, certificate: tuple[str, str]) -> None:
        super().__init__((address, 443), Redfish)
        self.power = power
        self.cuts: list[float] = []
        self.authorization = 'Basic ' + base64.b64encode(f'{USER}:{password}'.encode()).decode()
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*certificate)
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_bind(self) -> None:
        """Without the look-up of a host name, which nobody would answer."""
        socketserver.TCPServer.server_bind(self)

    def close(self) -> None:
        self.shutdown()
        self.server_close()


class Redfish(BaseHTTPRequestHandler):
    server: Bmc
    timeout = 30

    def do_GET(self) -> None:
        documents = {
            '/redfish/v1': {'Systems': {'@odata.id': '/redfish/v1/Systems'}},
            '/redfish/v1/Systems': {'Members': [{'@odata.id': SYSTEM}]},
            SYSTEM: {'PowerState': 'On' if self.server.power.is_on else 'Off', 'Actions': {'#ComputerSystem.Reset': {'target': RESET}}}}
        if self.is_admitted():
            self.answer(HTTPStatus.OK if self.path in documents else HTTPStatus.NOT_FOUND, documents.get(self.path, {}))

    def do_POST(self) -> None:
        kind = json.loads(self.rfile.read(int(self.headers['Content-Length']))).get('ResetType')
        if not self.is_admitted():
            return
        if self.path != RESET or kind not in ('On', 'ForceOff'):
            self.answer(HTTPStatus.BAD_REQUEST, {})
            return
        if kind == 'On':
            self.server.power.on()
        else:
            self.server.power.off()
            self.server.cuts.append(time.time())
        self.answer(HTTPStatus.OK, {})

    def is_admitted(self) -> bool:
        if self.headers['Authorization'] != self.server.authorization:
            self.answer(HTTPStatus.UNAUTHORIZED, {})
            return False
        return True

    def answer(self, status: HTTPStatus, document: object) -> None:
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header('Content-Type', 'application/json')
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        """Requests are no news."""
