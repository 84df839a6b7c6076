# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The compiled Maven modules, for the scripts that test and lint them without starting Maven each time."""
import fcntl
import os
import subprocess
from functools import cache
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parent.parent
MODULES = ('*', 'programs/*')
# The top POM writes this file after it has compiled a module's tests.
CLASS_PATH = 'target/test-classpath'


@cache
def jdk() -> Path:
    return Path(subprocess.check_output([REPOSITORY / 'build/java-home'], text=True).strip())


def maven(project: Path, *arguments: str) -> None:
    """Runs Maven on the build's JDK, where it compiles in its own process. Raises CalledProcessError with Maven's output."""
    subprocess.run(['mvn', '-B', '-ntp', '-q', *arguments], cwd=project, env={**os.environ, 'JAVA_HOME': str(jdk())},
                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True)


def is_compiled(root: Path, modules: list[Path]) -> bool:
    """Directories count as sources, because their times show that a file was deleted or moved."""
    if not all((module / CLASS_PATH).exists() for module in modules):
        return False
    compiled_at = min((module / CLASS_PATH).stat().st_mtime for module in modules)
    patterns = ('pom.xml', *(f'{folder}/{files}' for folder in MODULES for files in ('pom.xml', 'src/**/*')),
                '*/native/Makefile', '*/native/**/*.[ch]', '*/native/**/*.def')
    return all(source.lstat().st_ctime < compiled_at for pattern in patterns for source in root.glob(pattern))


def compiled_modules(root: Path = REPOSITORY) -> list[Path]:
    """The modules that have Java code. Maven compiles them first if a source has changed since the last build."""
    modules = sorted(pom.parent for folder in MODULES for pom in root.glob(f'{folder}/pom.xml') if (pom.parent / 'src/main/java').is_dir())
    if modules:
        with (root / 'pom.xml').open() as lock:  # the linters and the tests may ask at the same time
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not is_compiled(root, modules):
                maven(root, 'process-test-classes')
    return modules


def class_path(modules: list[Path]) -> str:
    """The class path of the tests of these modules."""
    own = [str(module / 'target' / classes) for module in modules for classes in ('test-classes', 'classes')]
    used = [entry for module in modules for entry in (module / CLASS_PATH).read_text().split(':')]
    return ':'.join(dict.fromkeys(own + used))
