# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Archives of container images, as `docker save` writes them."""
import hashlib
import io
import json
import subprocess
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from rig import ROOT, machines, release

PLACE = Path('/var/tmp/carillon-images')
# The first process of a pod holds its namespaces, and collects its orphans.
PAUSE = """#include <signal.h>
#include <unistd.h>
static void end(int number) { _exit(0); }
int main(void) { signal(SIGTERM, end); signal(SIGCHLD, SIG_IGN); for (;;) pause(); }
"""


def add(tar: tarfile.TarFile, name: str, content: bytes) -> None:
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode = len(content), 0o755
    tar.addfile(entry, io.BytesIO(content))


def layer_with(name: str, content: bytes) -> bytes:
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode='w') as tar:
        add(tar, name, content)
    return layer.getvalue()


def write(archive: Path, tag: str, description: dict[str, Any], layers: list[bytes]) -> Path:
    digests = [hashlib.sha256(layer).hexdigest() for layer in layers]
    with tarfile.open(archive, 'w') as tar:
        add(tar, 'config.json',
            json.dumps({**description, 'rootfs': {'type': 'layers', 'diff_ids': [f'sha256:{digest}' for digest in digests]}}).encode())
        add(tar, 'manifest.json', json.dumps([{'Config': 'config.json', 'RepoTags': [tag], 'Layers': digests}]).encode())
        for digest, layer in zip(digests, layers):
            add(tar, digest, layer)
    return archive


def built(archive: Path, *options: str) -> Path:
    """The image that build-image makes with these options, of the package in target/. It is built again only if the package is newer."""
    if not archive.exists() or archive.stat().st_mtime < Path(machines.package()).stat().st_mtime:
        subprocess.run([f'{ROOT}/packaging/container/build-image', *options, f'--output={archive}'], check=True)
    return archive


def of_server(server: str) -> Path:
    """The archive of the image with mariadb or mysql."""
    if release.DIRECTORY:
        return release.only(release.DIRECTORY, f'carillon-*-image-{server}-*.tar.gz')
    return built(PLACE / 'mysql.tar', '--server=mysql') if server == 'mysql' else built(PLACE / 'debian13.tar')


def unpack(archive: Path, root: Path) -> dict[str, Any]:
    """Fills the directory with the image's files, and returns the settings for its containers."""
    with tempfile.TemporaryDirectory(dir=root.parent) as work:
        machines.run('tar', '--extract', f'--file={archive}', f'--directory={work}')
        manifest, = json.loads(Path(work, 'manifest.json').read_bytes())
        root.mkdir()
        for layer in manifest['Layers']:
            machines.run('tar', '--extract', '--numeric-owner', f'--file={work}/{layer}', f'--directory={root}')
        return json.loads(Path(work, manifest['Config']).read_bytes())['config']


def derived(original: Path, archive: Path, tag: str) -> Path:
    """Another version of an image: it has one more layer."""
    with tarfile.open(original) as tar:
        def read(name: str) -> bytes:
            file = tar.extractfile(name)
            return file.read() if file else b''
        manifest, = json.loads(read('manifest.json'))
        layers = [*map(read, manifest['Layers']), layer_with('version', tag.encode())]
        return write(archive, tag, json.loads(read(manifest['Config'])), layers)


def pause(archive: Path) -> Path:
    """The image that containerd would otherwise pull for each pod."""
    with tempfile.TemporaryDirectory() as work:
        subprocess.run(['gcc', '-static', '-Os', '-o', f'{work}/pause', '-x', 'c', '-'], input=PAUSE, text=True, check=True)
        description = {'architecture': machines.run('dpkg', '--print-architecture'), 'os': 'linux',
                       'config': {'Entrypoint': ['/pause'], 'User': '65535:65535'}}
        return write(archive, 'localhost/pause:rig', description, [layer_with('pause', Path(work, 'pause').read_bytes())])
