# Copyright 2026 The Carillon authors
# SPDX-License-Identifier: Apache-2.0
#
# Alerts for sidecars and endpoints. The first one expects that the job of the sidecars is called carillon, as in prometheus.yml.
groups:
  - name: carillon
    rules:
      - alert: CarillonNodeDown
        expr: up{job="carillon"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Prometheus cannot reach the sidecar at {{ $labels.instance }}'
          description: 'Its server or its machine is down, or the sidecar hangs. Run "carillon status" on another node.'

      - alert: CarillonNodeNotLive
        expr: carillon_live == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The node at {{ $labels.instance }} needs a restart'
          description: 'Its server or sidecar hangs, or it has left the cluster. Its path /live names the reason.'

      - alert: CarillonNodeNotReady
        expr: carillon_ready == 0 and carillon_draining == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The server at {{ $labels.instance }} takes no clients'
          description: 'Its path /ready names the reason.'

      - alert: CarillonNoMajority
        expr: carillon_primary == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: 'The node at {{ $labels.instance }} has no majority'
          description: 'It takes no writes. "carillon status" there shows whom it waits for.'

      - alert: CarillonNoWritableServer
        expr: carillon_cluster_takes_writes == 0 and carillon_primary == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The cluster of {{ $labels.instance }} has a majority, but takes no writes'
          description: 'All servers are down, read-only or draining, or writes wait for DDL or a lock. "carillon status" shows which.'

      - alert: CarillonMemberMissing
        expr: carillon_cluster_missing_members > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The node at {{ $labels.instance }} misses {{ $value }} of its peers'
          description: '"carillon status" names them, and the cause.'

      - alert: CarillonNoRedundancy
        expr: carillon_cluster_survivable_failures == 0 and carillon_cluster_takes_writes == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The next failure can stop the cluster of {{ $labels.instance }}'
          description: 'Bring the missing node back, or add a node or an arbitrator.'

      - alert: CarillonNodeLags
        expr: carillon_lag_seconds > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The server at {{ $labels.instance }} is {{ $value | humanizeDuration }} behind'
          description: 'Its reads are stale. Check its disks and its appliers.'

      - alert: CarillonWritersHeldBack
        expr: rate(carillon_flow_control_paused_seconds_total[1m]) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Writers at {{ $labels.instance }} wait {{ $value | humanizePercentage }} of the time for a slow node'
          description: 'carillon_flow_control_requests_total rises on the slow node.'

      - alert: CarillonManyConflicts
        expr: >-
          rate(carillon_certification_conflicts_total[1m]) + rate(carillon_aborts_total[1m])
          > 1 + 0.05 * rate(carillon_commits_total[1m])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'More than 5 % of the transactions conflict, as {{ $labels.instance }} sees it'
          description: 'Clients get error 1213. "carillon conflicts" names the rows.'

      - alert: CarillonLogDiskAlmostFull
        expr: carillon_log_disk_almost_full == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The disk of the log at {{ $labels.instance }} is almost full'
          description: 'On a full disk the node leaves the cluster. Make room there.'

      - alert: CarillonCommitsMayBeLost
        expr: carillon_loss_reports > 0
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: 'The node at {{ $labels.instance }} reports that commits may be lost'
          description: '"carillon status" there has the report, until somebody runs "carillon confirm-loss".'

      - alert: CarillonCertificateExpires
        expr: carillon_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The certificate at {{ $labels.instance }} expires within 14 days'
          description: 'Replace its file. The node notices that by itself.'

      - alert: CarillonAlterInterrupted
        expr: carillon_alter_interrupted == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The node at {{ $labels.instance }} knows of a schema change that was interrupted'
          description: '"carillon status" names the table. Run the same "carillon alter" again.'

      - alert: CarillonReplicaNotRunning
        expr: carillon_replica_state{state=~"stopped|connecting"} == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: 'A replication channel at {{ $labels.instance }} is {{ $labels.state }}'
          description: 'It brings no transactions from its source. SHOW REPLICA STATUS there names the cause.'

      - alert: CarillonProtectionOff
        expr: carillon_protections_off > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A protection of the provider is off at {{ $labels.instance }}'
          description: '"carillon status" names it, and says what can happen without it.'

      - alert: CarillonNodesDiffer
        expr: carillon_difference == 1
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: 'The nodes differ in {{ $labels.name }} ({{ $labels.kind }})'
          description: '"carillon repair" shows what a repair would replace, and asks before it changes anything.'

      - alert: CarillonScrubOverdue
        expr: carillon_scrub_overdue == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The scrub has not compared all data for two periods, says {{ $labels.instance }}'
          description: '"carillon status" says why. "carillon check" compares the nodes now.'

      - alert: CarillonBackupStopped
        expr: max without (code) (carillon_backup_problem{code=~"backup-(failing|behind)"}) == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Commits do not reach the archive, says {{ $labels.instance }}'
          description: '"carillon status" says why. The nodes keep the commits until their disks are almost full.'

      - alert: CarillonBackupUnusable
        expr: carillon_backup_problem{code=~"backup-(no-base|verify-failed)"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The backup has no base, or has failed its verification, says {{ $labels.instance }}'
          description: '"carillon status" says why. "carillon backup now" takes a base.'

      - alert: CarillonBackupGap
        expr: carillon_backup_problem{code="backup-gap"} == 1
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: 'The archive has a gap, says {{ $labels.instance }}'
          description: '"carillon backup list" shows the times that can be restored.'

      - alert: CarillonBackupAtRisk
        expr: carillon_backup_problem{code=~"backup-(base-failed|base-overdue|settings)"} == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The backup has the problem {{ $labels.code }}, says {{ $labels.instance }}'
          description: '"carillon status" explains it.'

      - alert: CarillonBackupUnverified
        expr: carillon_backup_configured == 1 and time() - carillon_backup_verified_timestamp_seconds > 30 * 86400
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: 'The backup has not been verified in the last 30 days, says {{ $labels.instance }}'
          description: 'Run "carillon backup verify", on any machine that can read the backup.'

      - alert: CarillonBackupTurnedOff
        expr: carillon_backup_configured == 0 and max_over_time(carillon_backup_configured[1d]) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster had a backup, and has none now, says {{ $labels.instance }}'
          description: 'What "carillon set" has changed ends with the server. Write carillon.backup into wsrep_provider_options.'

      - alert: CarillonEndpointNotReady
        expr: carillon_endpoint_ready == 0 and carillon_endpoint_draining == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The endpoint at {{ $labels.instance }} has no server for its clients'
          description: '"carillon endpoint status" there shows what it sees.'

      - alert: CarillonEndpointLosesSessions
        expr: increase(carillon_endpoint_lost_total[10m]) > 0
        for: 0s
        labels:
          severity: warning
        annotations:
          summary: 'Sessions at {{ $labels.instance }} were closed with their server'
          description: 'They could not move. The endpoint''s log names the reason for each.'
