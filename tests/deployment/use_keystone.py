# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""use_keystone.py PASSWORD: sends requests to Keystone's API without a web server, and prints the roles of a new user's token."""
import sys
from importlib import import_module
from typing import Any

PASSWORD = sys.argv.pop()  # Keystone would read it as an option
KEYSTONE = import_module('keystone.server.wsgi').initialize_public_application()


def ask(method: str, path: str, token: str = '', **body: object) -> Any:
    request = import_module('webob').Request.blank(f'/v3/{path}', method=method, headers={'X-Auth-Token': token} if token else {})
    if body:
        request.content_type, request.json = 'application/json', body
    response = request.get_response(KEYSTONE)
    if response.status_code >= 300:
        sys.exit(f'{method} {path}: {response.status} {response.text}')
    return response


def log_in(name: str) -> Any:
    """The user and the project have the same name."""
    named = {'name': name, 'domain': {'id': 'default'}}
    return ask('POST', 'auth/tokens', auth={'identity': {'methods': ['password'], 'password': {'user': {**named, 'password': PASSWORD}}},
                                            'scope': {'project': named}})


def main() -> None:
    admin = log_in('admin').headers['X-Subject-Token']
    project, user, role = (ask('POST', f'{kind}s', admin, **{kind: {'name': 'ringer', **more}}).json[kind]['id']
                           for kind, more in (('project', {}), ('user', {'password': PASSWORD}), ('role', {})))
    ask('PUT', f'projects/{project}/users/{user}/roles/{role}', admin)
    print(*(each['name'] for each in log_in('ringer').json['token']['roles']))
    ask('PATCH', f'users/{user}', admin, user={'enabled': False})
    ask('DELETE', f'projects/{project}', admin)


main()
