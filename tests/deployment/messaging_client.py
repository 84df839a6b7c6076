# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""messaging_client.py CONFIG produce|live|backlog|call: an OpenStack service in small, which `broker` runs with oslo.messaging.

`produce` sends numbered notifications to the topics `live` and `backlog`, and prints each number when the broker has confirmed both.
`live` and `backlog` print the numbers that they get from their topic. `live` also serves the RPC that `call` makes.
"""
import itertools
import logging
import os
import sys
import threading
import time

import oslo_messaging
from oslo_config import cfg

PAUSE_S = 0.02
STOP = '/var/tmp/stop-producing'
RPC = oslo_messaging.Target(topic='doubler', server='one')


class Service:
    def info(self, context, publisher, event, payload, metadata):
        print(payload['number'], flush=True)

    def double(self, context, number):
        return 2 * number


def produce():
    notifier = oslo_messaging.Notifier(oslo_messaging.get_notification_transport(cfg.CONF), 'test', topics=['live', 'backlog'])
    for number in itertools.takewhile(lambda _: not os.path.exists(STOP), itertools.count(1)):
        notifier.info({}, 'test.number', {'number': number})
        print(number, flush=True)
        time.sleep(PAUSE_S)


def consume(topic):
    if topic == 'live':  # first, so that a printed number tells that a call will find its queue
        oslo_messaging.get_rpc_server(oslo_messaging.get_rpc_transport(cfg.CONF), RPC, [Service()], 'threading').start()
    transport = oslo_messaging.get_notification_transport(cfg.CONF)
    oslo_messaging.get_notification_listener(transport, [oslo_messaging.Target(topic=topic)], [Service()], 'threading').start(1)
    threading.Event().wait()


def call():
    print(oslo_messaging.RPCClient(oslo_messaging.get_rpc_transport(cfg.CONF), RPC, timeout=200).call({}, 'double', number=21))


if __name__ == '__main__':
    logging.basicConfig(level=logging.WARNING)
    cfg.CONF(['--config-file', sys.argv[1]])
    {'produce': produce, 'call': call}.get(sys.argv[2], lambda: consume(sys.argv[2]))()
