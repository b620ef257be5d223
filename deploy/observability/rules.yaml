# Generated from deploy/src/observability/alerts.ts.
# Replace https://windlass.example.com with the address of your API: see README.md.
groups:
  - name: windlass-deployments
    rules:
      - alert: WindlassDeadLetters
        expr: max by (cluster, region, namespace, job) (windlass_dead_letters_open) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} change(s) failed after all retries. Replay or drop the dead letters."
          runbook_url: https://windlass.example.com/runbooks/dead-letters
      - alert: WindlassWatcherStale
        expr: min by (cluster, region, namespace, job) (windlass_kube_watch_signal_age_seconds{resource="deployments"}) > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: No watcher has received an update from Kubernetes for {{ $value | humanizeDuration }}.
          runbook_url: https://windlass.example.com/runbooks/watcher-stale
      - alert: WindlassWatcherQueueGrows
        expr: max by (cluster, region, namespace, job) (windlass_watcher_waiting > 100 and delta(windlass_watcher_waiting[2m]) > 0)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A watcher has {{ $value }} changes that it could not publish yet.
          runbook_url: https://windlass.example.com/runbooks/watcher-stale
      - alert: WindlassSyncSlow
        expr: histogram_quantile(0.99, sum by (cluster, region, namespace, job, le) (rate(windlass_sync_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Changes in the cluster take {{ $value | humanizeDuration }} to appear in the API.
          runbook_url: https://windlass.example.com/runbooks/watcher-stale
  - name: windlass-databases
    rules:
      - alert: WindlassOperationOverdue
        expr: max by (cluster, region, namespace, job) (windlass_database_operations_overdue) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} database operation(s) exceeded the deadline."
          runbook_url: https://windlass.example.com/runbooks/operation-stuck
      - alert: WindlassArchivingFails
        expr: max by (cluster, region, namespace, job) (windlass_database_archives_failing) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} database(s) cannot upload their changes to the backup store."
          runbook_url: https://windlass.example.com/runbooks/archiving-fails
      - alert: WindlassDatabaseDiskFilling
        expr: max by (cluster, region, namespace, job) (windlass_database_disks_filling) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} database(s) have a disk that is at least 90% full."
          runbook_url: https://windlass.example.com/runbooks/disk-full
      - alert: WindlassNoReconcilerLeads
        expr: max by (cluster, region, namespace, job) (windlass_reconciler_leads) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The reconciler has no leader, so database drift is not being repaired.
          runbook_url: https://windlass.example.com/runbooks/no-leader
      - alert: WindlassDatabasesUnseen
        expr: max by (cluster, region, namespace, job) (windlass_database_differences{action="unseen"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The reconciler cannot read {{ $value }} database(s) in the cluster.
          runbook_url: https://windlass.example.com/runbooks/no-leader
      - alert: WindlassRepairsHeldBack
        expr: max by (cluster, region, namespace, job) (windlass_repairs_held_back) > 0
        for: 10m
        keep_firing_for: 30m
        labels:
          severity: warning
        annotations:
          summary: Another tool keeps changing a database, so Windlass has stopped repairing it.
          runbook_url: https://windlass.example.com/runbooks/drift-storm
  - name: windlass-locks
    rules:
      - alert: WindlassLocksNoLeader
        expr: max by (cluster, region, namespace, job) (windlass_lockmgr_has_leader) == 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: The lock manager has no leader. Locks cannot be granted, renewed or released.
          runbook_url: https://windlass.example.com/runbooks/lock-quorum-lost
      - alert: WindlassLockNodeLost
        expr: max by (cluster, region, namespace, job) (windlass_lockmgr_members_silent) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} lock manager node(s) stopped responding to the leader."
          runbook_url: https://windlass.example.com/runbooks/lock-node-lost
      - alert: WindlassLockNodesTogether
        expr: max by (cluster, region, namespace, job) (windlass_lockmgr_shared_kubernetes_nodes) > 0 or max by (cluster, region, namespace, job) (windlass_lockmgr_regions_shared_kubernetes_nodes) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Lock manager nodes share a Kubernetes node. Its failure would stop all grants.
          runbook_url: https://windlass.example.com/runbooks/lock-nodes-together
      - alert: WindlassLockDiskSlow
        expr: histogram_quantile(0.99, rate(windlass_lockmgr_log_sync_seconds_bucket[2m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Writes to the disk of {{ $labels.instance }} take {{ $value | humanizeDuration }}.
          runbook_url: https://windlass.example.com/runbooks/lock-slow-disk
      - alert: WindlassGlobalLocksNoLeader
        expr: max by (cluster, region, namespace, job) (windlass_lockmgr_regions_has_leader) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: GLOBAL locks are unavailable in this region, because it has no cross-region leader.
          runbook_url: https://windlass.example.com/runbooks/region-lost
      - alert: WindlassLockRegionLost
        expr: min by (cluster, namespace, job) (windlass_lockmgr_regions_may_be_lost) == 0 and count by (cluster, namespace, job) (windlass_lockmgr_regions_may_be_lost) >= 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A lock manager region is down. One more failure would make GLOBAL locks unavailable.
          runbook_url: https://windlass.example.com/runbooks/region-lost
  - name: windlass-streams
    rules:
      - alert: WindlassStreamLag
        expr: max by (cluster, region, namespace, job) (windlass_stream_lag_seconds) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A shard is {{ $value | humanizeDuration }} behind.
          runbook_url: https://windlass.example.com/runbooks/stream-lag-grows
      - alert: WindlassStreamRecordsExpireSoon
        expr: max by (cluster, region, namespace, job) (windlass_stream_lag_seconds) > 0.5 * (max by (cluster, region, namespace, job) (windlass_stream_retention_seconds) or 0 * max by (cluster, region, namespace, job) (windlass_stream_lag_seconds) + 86400)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A shard is {{ $value | humanizeDuration }} behind, more than half of the Kinesis retention period.
          runbook_url: https://windlass.example.com/runbooks/stream-lag-grows
      - alert: WindlassStreamRecordsLost
        expr: sum by (cluster, region, namespace, job) (increase(windlass_stream_lost_total[1h]) > 0 or (windlass_stream_lost_total unless last_over_time(windlass_stream_lost_total[1h] offset 1h))) > 0
        for: 0s
        labels:
          severity: critical
        annotations:
          summary: Records expired in Kinesis before they were read.
          runbook_url: https://windlass.example.com/runbooks/stream-lag-grows
      - alert: WindlassStreamShardStalled
        expr: max by (cluster, region, namespace, job) (windlass_stream_seconds_since_success) > 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: A shard has not been read or stored for {{ $value | humanizeDuration }}.
          runbook_url: https://windlass.example.com/runbooks/stream-lag-grows
      - alert: WindlassStreamShardsWithoutWorker
        expr: max by (cluster, region, namespace, job) (windlass_stream_shards_open) - sum by (cluster, region, namespace, job) (windlass_stream_leases_held) > 0 unless max by (cluster, region, namespace, job) (windlass_stream_kcl_workers_live) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: No worker is reading {{ $value }} open shard(s).
          runbook_url: https://windlass.example.com/runbooks/stream-lag-grows
      - alert: WindlassStreamOutputFull
        expr: max by (cluster, region, namespace, job) (windlass_stream_output_bytes / (windlass_stream_output_bytes_max > 0)) > 0.8
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The JetStream stream is {{ $value | humanizePercentage }} full. At 100%, reading stops.
          runbook_url: https://windlass.example.com/runbooks/stream-lag-grows
      - alert: WindlassStreamOverflow
        expr: max by (cluster, region, namespace, job) (windlass_stream_leases_overflow) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: There are {{ $value }} more shard(s) than the lease limits of all workers allow. The stream needs {{ range printf "max(windlass_stream_recommended_replicas{cluster=%q,region=%q,namespace=%q,job=%q})" $labels.cluster $labels.region $labels.namespace $labels.job | query }}{{ .Value }}{{ end }} running workers.
          runbook_url: https://windlass.example.com/runbooks/stream-overflow
      - alert: WindlassStreamShardsUnread
        expr: max by (cluster, region, namespace, job) (windlass_stream_leases_unread) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} shard(s) are not being read, because all workers are at their lease limit. Their records will be lost after the retention period. The stream needs {{ range printf "max(windlass_stream_recommended_replicas{cluster=%q,region=%q,namespace=%q,job=%q})" $labels.cluster $labels.region $labels.namespace $labels.job | query }}{{ .Value }}{{ end }} running workers.'
          runbook_url: https://windlass.example.com/runbooks/stream-overflow
      - alert: WindlassStreamLeasesLost
        expr: sum by (cluster, region, namespace, job) (increase(windlass_stream_lease_moves_total{kind="lost"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Workers keep losing their leases.
          runbook_url: https://windlass.example.com/runbooks/stream-leases-thrash
      - alert: WindlassStreamLeasesKeepMoving
        expr: sum by (cluster, region, namespace, job) (increase(windlass_stream_lease_moves_total{kind="handed-over"}[5m])) - sum by (cluster, region, namespace, job) (increase(windlass_stream_hot_moves_total[5m])) > 0.5 unless time() - max by (cluster, region, namespace, job) (process_start_time_seconds) < 300
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Workers keep handing over leases, although no worker has started recently.
          runbook_url: https://windlass.example.com/runbooks/stream-leases-thrash
      - alert: WindlassStreamTwoWriters
        expr: sum by (cluster, region, namespace, job) (increase(windlass_stream_overtaken_total[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Two workers keep writing the records of the same shard.
          runbook_url: https://windlass.example.com/runbooks/stream-leases-thrash
      - alert: WindlassStreamTableThrottled
        expr: sum by (cluster, region, namespace, job) (rate(windlass_dynamodb_requests_total{outcome="throttled"}[2m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: DynamoDB is throttling requests from the workers.
          runbook_url: https://windlass.example.com/runbooks/stream-table-throttled
  - name: windlass
    rules:
      - alert: WindlassDown
        expr: group by (cluster, region, namespace, job, app) (last_over_time(windlass_build_info[1d])) unless group by (cluster, region, namespace, job, app) (windlass_build_info)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus cannot scrape any instance of {{ $labels.app }}.
          runbook_url: https://windlass.example.com/runbooks/process-down
      - alert: WindlassNotScraped
        expr: absent_over_time(windlass_build_info[1d])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no Windlass metrics, so no other alert can fire.
          runbook_url: https://windlass.example.com/runbooks/process-down
      - alert: WindlassPostgresDown
        expr: max by (cluster, region, namespace, job) (windlass_postgres_readable) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: PostgreSQL is unavailable, so the API cannot accept requests.
          runbook_url: https://windlass.example.com/runbooks/postgres-down
      - alert: WindlassPostgresLarge
        expr: max by (cluster, region, namespace, job) (windlass_postgres_size_bytes) > 7 * 2^30
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Windlass's own database has grown to {{ $value | humanize1024 }}B.
          runbook_url: https://windlass.example.com/runbooks/postgres-size
      - alert: WindlassNatsDown
        expr: max by (cluster, region, namespace, job) (windlass_nats_connected) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No instance of {{ $labels.job }} is connected to NATS.
          runbook_url: https://windlass.example.com/runbooks/nats
      - alert: WindlassChangesNotApplied
        expr: max by (cluster, region, namespace, job) (windlass_changes_stalled_seconds) > 60
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: An accepted change has waited for a worker for {{ $value | humanizeDuration }}.
          runbook_url: https://windlass.example.com/runbooks/changes-not-applied
      - alert: WindlassLoopStalled
        expr: count by (cluster, region, namespace, job) (max by (cluster, region, namespace, job, loop) (windlass_loop_overdue_seconds) > 600)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} periodic loop(s) of {{ $labels.job }} hang or keep failing."
          runbook_url: https://windlass.example.com/runbooks/loop-stalled
      - alert: WindlassCleanupStuck
        expr: max by (cluster, region, namespace, job, kind) (windlass_cleanup_pending_seconds) > 7200
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The cleanup of a {{ $labels.kind }} has not finished after {{ $value | humanizeDuration }}.
          runbook_url: https://windlass.example.com/runbooks/cleanup-stuck
      - alert: WindlassServerErrors
        expr: sum by (cluster, region, namespace, job, method) (rate(windlass_http_request_duration_seconds_count{route=~"/api/.*",status=~"5.."}[2m])) / sum by (cluster, region, namespace, job, method) (rate(windlass_http_request_duration_seconds_count{route=~"/api/.*"}[2m])) > 0.05
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.method }} requests get a 5xx response."
          runbook_url: https://windlass.example.com/runbooks/server-errors
      - alert: WindlassResourceCritical
        expr: (group by (cluster, region, job, kind, name, namespace, team) (windlass_problem{severity="critical"}) and group by (cluster, region, job, kind, name, namespace, team) (last_over_time(windlass_problem{severity="critical"}[15m] offset 2m)) unless group by (cluster, region, job, kind, name, namespace, team) (windlass_problem_cause and on (cluster, region, job, team, database) label_replace((group by (cluster, region, job, kind, name, namespace, team) (windlass_problem{severity="critical",kind="database"}) and group by (cluster, region, job, kind, name, namespace, team) (last_over_time(windlass_problem{severity="critical",kind="database"}[15m] offset 2m))) or group by (cluster, region, job, kind, name, namespace, team) (ALERTS{alertname="WindlassResourceCritical",kind="database"}), "database", "$1", "name", "(.*)"))) or (group by (cluster, region, job, kind, name, namespace, team) (ALERTS{alertname="WindlassResourceCritical"}) and on (cluster, region, job) (group by (cluster, region, namespace, job) (last_over_time(windlass_problems[1d])) unless group by (cluster, region, namespace, job) (windlass_problems)))
        for: 0s
        keep_firing_for: 5m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.kind }} {{ $labels.name }} has a critical problem.
          runbook_url: https://windlass.example.com/runbooks/resource-problem
          console_url: https://windlass.example.com/console/{{ $labels.kind }}s/{{ $labels.name }}
      - alert: WindlassResourceWarning
        expr: (group by (cluster, region, job, kind, name, namespace, team) (windlass_problem{severity="warning"}) and group by (cluster, region, job, kind, name, namespace, team) (last_over_time(windlass_problem{severity="warning"}[15m] offset 10m)) unless group by (cluster, region, job, kind, name, namespace, team) (windlass_problem_cause and on (cluster, region, job, team, database) label_replace((group by (cluster, region, job, kind, name, namespace, team) (windlass_problem{severity="critical",kind="database"}) and group by (cluster, region, job, kind, name, namespace, team) (last_over_time(windlass_problem{severity="critical",kind="database"}[15m] offset 2m))) or group by (cluster, region, job, kind, name, namespace, team) (ALERTS{alertname="WindlassResourceCritical",kind="database"}), "database", "$1", "name", "(.*)"))) or (group by (cluster, region, job, kind, name, namespace, team) (ALERTS{alertname="WindlassResourceWarning"}) and on (cluster, region, job) (group by (cluster, region, namespace, job) (last_over_time(windlass_problems[1d])) unless group by (cluster, region, namespace, job) (windlass_problems)))
        for: 0s
        keep_firing_for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.kind }} {{ $labels.name }} needs attention.
          runbook_url: https://windlass.example.com/runbooks/resource-problem
          console_url: https://windlass.example.com/console/{{ $labels.kind }}s/{{ $labels.name }}
