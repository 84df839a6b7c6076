# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
"""Events of the scheduler on MySQL nodes."""
import shutil
from pathlib import Path

import pytest

from replication.scheduled_events import (  # noqa: F401
    require_one_runner_beside,
    test_event_follows_the_writer_and_no_completed_one_runs_again,
    test_event_has_its_status_on_all_nodes_and_runs_on_one,
    test_event_runs_where_it_was_enabled_while_a_member_has_no_scheduler,
    test_event_that_has_ended_is_disabled_on_all_nodes,
    test_events_whose_last_run_nobody_has_made_keep_no_other_from_running,
    test_node_with_a_snapshot_can_run_the_events,
    test_restart_in_order_sends_no_statement,
    test_return_of_a_killed_writer_repeats_no_run,
    test_scheduler_is_turned_off_and_on_at_the_writer,
    test_server_that_stood_still_makes_up_for_no_run,
    test_writer_runs_the_events_if_only_another_node_has_the_scheduler_on,
)
from rig import mysql, versions

pytestmark = pytest.mark.full


@pytest.fixture
def servers(shared_mysql_group):
    return shared_mysql_group


@pytest.mark.long
def test_events_run_once_before_and_after_an_upgrade(servers, place):
    released = shutil.copytree(f'{versions.released()}/dist', Path(place, 'released'), symlinks=True)
    plugin = shutil.copytree(mysql.plugin_dir(), Path(place, 'plugins'), symlinks=True) / 'libcarillon_mysql.so'
    plugin.unlink()
    plugin.symlink_to(released / 'lib' / plugin.name)
    require_one_runner_beside(servers, lambda node: servers.start(node, f'--plugin-dir={plugin.parent}'))
