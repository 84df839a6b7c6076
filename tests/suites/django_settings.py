# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""The settings of Django's own tests for tests/run frameworks, which gives the servers' ports and the file for the results."""
import os

PORTS = [int(port) for port in os.environ['SUITE_PORTS'].split()]


def database(name: str) -> dict[str, object]:
    return {'ENGINE': 'django.db.backends.mysql', 'NAME': '', 'HOST': '127.0.0.1', 'PORT': PORTS[0], 'USER': 'suite',
            'PASSWORD': 'suite', 'TEST': {'NAME': name, 'CHARSET': 'utf8', 'COLLATION': 'utf8_general_ci'}}


DATABASES = {'default': database('test_django'), 'other': database('test_other')}
DEFAULT_AUTO_FIELD = 'django.db.models.AutoField'
PASSWORD_HASHERS = ['django.contrib.auth.hashers.MD5PasswordHasher']
SECRET_KEY = 'none'
TEST_RUNNER = 'suites.django_runner.Runner'
