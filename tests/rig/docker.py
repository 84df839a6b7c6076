# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""A Docker daemon of a test's own, at the socket that DOCKER_HOST names. The test has the mark `isolated`."""
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from rig import until
from rig.machines import run

# With these options a daemon leaves the machine's network as it is.
WITHOUT_NETWORK = ('--bridge=none', '--iptables=false', '--ip-forward=false')


@contextmanager
def daemon(place: Path, *options: str) -> Iterator[None]:
    """It sees no other daemon's files, and its containers stay below this process's control group."""
    run('mount', '-t', 'tmpfs', 'tmpfs', '/run/containerd')
    (place / 'docker.pid').unlink(missing_ok=True)
    with open(place / 'dockerd.log', 'w', encoding='utf-8') as log:
        process = subprocess.Popen(['dockerd', f'--data-root={place}/data', '--exec-root=/run/containerd/docker',
                                    f'--pidfile={place}/docker.pid', f'--host={os.environ["DOCKER_HOST"]}', '--cgroup-parent=carillon-test',
                                    *options], stdout=log, stderr=log)
    try:
        until(lambda: subprocess.run(['docker', 'ps'], capture_output=True, check=False).returncode == 0, 'Docker runs', 120, 0.5)
        yield
    finally:
        process.terminate()
        process.wait()
