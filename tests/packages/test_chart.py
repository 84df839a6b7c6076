# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""What the chart renders for other people's clusters. tests/deployment/test_kubernetes.py runs it."""
import base64
import os
import re
import subprocess
from contextlib import ExitStack

import pytest
import yaml
from cryptography import x509

from packages.real_image import Container, Image
from rig import HERE, release
from rig.machines import add_card, chroot, remove_card, run
from rig.server_kind import KIND

pytestmark = [pytest.mark.release, pytest.mark.root]
HELM = os.environ.get('K8S', '/var/tmp/carillon-kubernetes') + '/tools/bin/helm'
PROXY_OFFSET = 10000


@pytest.fixture(autouse=True, scope='module')
def helm():
    run(f'{HERE}/kubernetes-node', 'install')


def render(values='', chart=None):
    text = subprocess.check_output([HELM, 'template', 'shop', chart or release.chart(), '--values=-'], input=values, text=True)
    objects = [each for each in yaml.safe_load_all(text) if each]
    named = {f'{each["kind"]}/{each["metadata"]["name"]}': each for each in objects}
    assert len(named) == len(objects), 'two objects have one name'
    return named


def pod_specs(objects):
    return [each['spec']['template']['spec'] for each in objects.values() if 'template' in each.get('spec', {})]


def test_application_depends_on_two_clusters(tmp_path):
    run(HELM, 'create', f'{tmp_path}/shop')
    run('cp', '-r', str(release.chart()), f'{tmp_path}/shop/charts')
    with (tmp_path / 'shop/Chart.yaml').open('a') as file:
        yaml.dump({'dependencies': [{'name': 'carillon', 'version': '*', 'alias': alias, 'condition': f'{alias}.enabled'}
                                    for alias in ('orders', 'stock', 'unused')]}, file)
    objects = render('{orders: {enabled: true, fullnameOverride: a}, stock: {fullnameOverride: b}, unused: {enabled: false}}',
                     tmp_path / 'shop')
    assert sorted(name for name in objects if name.startswith('StatefulSet')) == ['StatefulSet/a', 'StatefulSet/b']
    assert objects['Service/a-nodes']['spec']['selector'] != objects['Service/b-nodes']['spec']['selector']


def test_values_as_people_write_them():
    hosts = 'extraHosts: [db.example.com, 192.0.2.7, "2001:db8::7"]'
    objects = render(f'{{image: {{tag: 20261230}}, userId: 1000650000, tls: {{{hosts}}}}}')
    assert [(pod['containers'][0]['image'], pod['securityContext']['runAsUser']) for pod in pod_specs(objects)] == [
        ('carillon:20261230', 1000650000)] * 3
    names = x509.load_pem_x509_certificate(base64.b64decode(objects['Secret/shop-tls']['data']['tls.crt'])).extensions
    addresses = names.get_extension_for_class(x509.SubjectAlternativeName).value.get_values_for_type(x509.IPAddress)
    request = render(f'tls: {{source: cert-manager, {hosts}}}')['Certificate/shop-tls']['spec']
    assert list(map(str, addresses)) == request['ipAddresses'] == ['192.0.2.7', '2001:db8::7']
    assert request['dnsNames'][-1] == 'db.example.com'


def test_openshift_assigns_the_ids():
    pods = pod_specs(render('{userId: assigned, serviceAccountName: own}'))
    assert [(pod['serviceAccountName'], re.findall(r"'(runAsUser|runAsGroup|fsGroup)'", str(pod))) for pod in pods] == [('own', [])] * 3


def test_network_policy_opens_only_the_ports_for_sql_and_an_empty_list_admits_nobody():
    def ingress(more):
        policy = render(f'networkPolicy: {{enabled: true, {more}}}')['NetworkPolicy/shop']['spec']
        own, *others = policy['ingress']
        assert own == {'from': [{'podSelector': policy['podSelector']}]}
        return [[port['port'] for port in rule['ports']] for rule in others]
    assert ingress('') == [[3307, 3308]]
    assert ingress('clients: []') == []
    assert ingress('clients: [], monitoring: [{namespaceSelector: {}}], endpoints: [{podSelector: {}}]') == [[4569], [9200, 9308]]


def put_behind_proxies(running, name, address, ports):
    """As in a strict mesh: only these ports pass, a call is accepted before the server listens, and it arrives from 127.0.0.6."""
    inside = ('ip', 'netns', 'exec', name)
    run(*inside, 'iptables', '-A', 'INPUT', '-i', 'eth0', '-p', 'tcp', '--syn', '-m', 'conntrack', '!', '--ctstate', 'DNAT', '-j', 'DROP')
    for port in ports:
        run(*inside, 'iptables', '-t', 'nat', '-A', 'PREROUTING', '-p', 'tcp', f'--dport={port}', '-j', 'REDIRECT',
            f'--to-ports={port + PROXY_OFFSET}')
        proxy = running.enter_context(subprocess.Popen(
            [*inside, 'socat', '-t60', f'TCP-LISTEN:{port + PROXY_OFFSET},fork,nodelay', f'TCP:{address}:{port},bind=127.0.0.6,nodelay'],
            stderr=subprocess.DEVNULL))
        running.callback(proxy.terminate)


@pytest.mark.usefixtures('machine_network')
def test_declared_ports_carry_a_cluster_through_proxies_with_an_assigned_user_id(place):
    ports = render()['Service/shop-nodes']['spec']['ports']
    assert {port['appProtocol'] for port in ports} == {'tcp'}
    image, addresses = Image(place, KIND), {f'db-{n}': f'10.0.0.{n + 10}' for n in range(3)}
    chroot(str(image.root), 'carillon', 'run', 'secrets', '/etc/carillon/tls')  # without /proc
    run('chmod', '-R', 'g+r', f'{image.root}/etc/carillon/tls')
    boxes = [Container(image, f'{place}/{name}', name) for name in addresses]
    with ExitStack() as running:
        for box, (name, address) in zip(boxes, addresses.items()):
            add_card(name, address)
            running.callback(remove_card, name)
            put_behind_proxies(running, name, address, [port['port'] for port in ports])
            box.user = '1000650000:0'
            box.write('/etc/passwd', (image.root / 'etc/passwd').read_text() + '1000650000:x:1000650000:0::/:/sbin/nologin\n')
            running.enter_context(box.started([f'CARILLON_NODES={",".join(addresses.values())}', 'MARIADB_ROOT_PASSWORD=first',
                                               'MARIADB_INITDB_SKIP_TZINFO=1']))
        for box in boxes:
            box.await_probe()
        for number, box in enumerate(boxes):
            box.log_in('root', 'first', f'CREATE DATABASE d{number}')
        assert [box.sql("SET wsrep_sync_wait = 15; SHOW DATABASES LIKE 'd_'") for box in boxes] == ['d0\nd1\nd2'] * 3
        boxes[2].do('carillon', 'check')
