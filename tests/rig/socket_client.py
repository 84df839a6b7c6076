# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A client that connects to a server's Unix socket as an endpoint does, to try who gets in without a password."""
import os
import socket
import struct
import uuid
from pwd import getpwnam

from rig.raw_client import CAPABILITIES, ERROR, LOGIN, OK, UTF8, RawClient, packet

COM_CHANGE_USER, AUTH_SWITCH, CONNECTION_LOST = 0x11, 0xFE, 2013


def login_without_password(user: str, plugin: bytes) -> bytes:
    return packet(struct.pack(LOGIN, CAPABILITIES, 1 << 24, UTF8) + user.encode() + b'\0\0' + plugin + b'\0', 1)


def final_answer(client: RawClient) -> int:
    """The number of the error that ends a login, or 0. Each question of the server gets an empty answer."""
    while said := client.receive(4):
        payload = client.receive(int.from_bytes(said[:3], 'little'))
        if payload[0] in (OK, ERROR):
            return int.from_bytes(payload[1:3], 'little') if payload[0] == ERROR else 0
        if payload[0] == AUTH_SWITCH:
            client.send(packet(b'', said[3] + 1))
    return CONNECTION_LOST


class SocketClient(RawClient):
    """Connects as `system_user`, from an abstract socket whose name begins with `name`, or from one without a name."""

    def __init__(self, path: str, system_user: str, name: str) -> None:
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(20)
        if name:
            self.socket.bind(f'\0{name}-{uuid.uuid4()}')
        caller = os.geteuid()
        os.seteuid(getpwnam(system_user).pw_uid)
        try:
            self.socket.connect(path)
        finally:
            os.seteuid(caller)
