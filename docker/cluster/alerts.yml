# Alerts for all bundled systems. A rule is silent in a cluster that lacks its metrics.
# Prometheus serves the directory runbooks/ at /user; see compose.yaml.
groups:
  - name: nodes
    rules:
      - alert: NodeDown
        expr: up{job="nodes"} == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.node }} does not respond.'
          runbook_url: '{{ $externalURL }}/user/NodeDown.txt'
      - alert: NodeRestarting
        expr: changes(process_start_time_seconds{job="nodes"}[10m]) >= 3
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} has restarted {{ $value }} times in 10 minutes.'
          runbook_url: '{{ $externalURL }}/user/NodeRestarting.txt'
      - alert: NodeNotReady
        expr: faultline_node_ready == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} runs, but cannot serve requests.'
          runbook_url: '{{ $externalURL }}/user/NodeNotReady.txt'
      - alert: DiskAlmostFull
        expr: faultline_disk_available_bytes / faultline_disk_size_bytes < 0.1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} has {{ $value | humanizePercentage }} of its disk left.'
          runbook_url: '{{ $externalURL }}/user/DiskAlmostFull.txt'
      - alert: DiskFull
        expr: >-
          (increase(faultline_log_events_total{event="disk-full"}[30s]) > 0)
          or on (job, node) faultline_disk_available_bytes == 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.node }} cannot write, because its disk is full.'
          runbook_url: '{{ $externalURL }}/user/DiskFull.txt'
      - alert: DiskFailed
        expr: faultline_log_events_total{event="disk-failed"} > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.node }} has stopped writing after a disk error.'
          runbook_url: '{{ $externalURL }}/user/DiskFailed.txt'

  # For every system that is built on one Raft group.
  - name: consensus
    rules:
      - record: node:raft_term
        expr: >-
          raft_term or log_term or stream_term
          or limiter_term or scheduler_term or operator_term
      - record: node:raft_commit_index
        expr: >-
          raft_commit_index or log_commit_index or stream_commit_index
          or limiter_commit_index or scheduler_commit_index or operator_commit_index
      - record: job:raft_term:max
        expr: max by (job) (node:raft_term)
      - alert: NoLeader
        expr: max by (job) (faultline_node_ready and node:raft_term) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'No node knows a leader.'
          runbook_url: '{{ $externalURL }}/user/NoLeader.txt'
      - alert: FrequentElections
        expr: changes(job:raft_term:max[10m]) > 5
        labels: { severity: warning }
        annotations:
          summary: 'There were {{ $value }} elections in 10 minutes.'
          runbook_url: '{{ $externalURL }}/user/FrequentElections.txt'
      # Lag is measured in time: nodes are scraped at different moments, so a difference in entries grows with
      # the load.
      - alert: ReplicationLag
        expr: node:raft_commit_index < on (job) group_left max by (job) (node:raft_commit_index offset 30s)
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} is more than 30 s behind the Raft log.'
          runbook_url: '{{ $externalURL }}/user/ReplicationLag.txt'

  - name: raft
    rules:
      # These metrics exist only if backupIntervalMs is set.
      - alert: RaftBackupOld
        expr: raft_backup_age_seconds > 2 * raft_backup_interval_seconds + 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }}'s last good backup is {{ $value | humanizeDuration }} old."
          runbook_url: '{{ $externalURL }}/user/RaftBackupOld.txt'

  - name: kv
    rules:
      - alert: KvShardWithoutLeader
        expr: sum by (job) (kv_shards_led) < max by (job) (kv_shards)
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: 'A shard of the strong level has no leader.'
          runbook_url: '{{ $externalURL }}/user/KvShardWithoutLeader.txt'
      - alert: KvReplicationLag
        expr: kv_lagging_peers > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} is out of sync with {{ $value }} of its peers.'
          runbook_url: '{{ $externalURL }}/user/KvReplicationLag.txt'

  - name: log
    rules:
      # stream embeds the log. A broker that is not ready has outdated metadata.
      - alert: PartitionsOffline
        expr: >-
          max by (job) ((log_offline_partitions or stream_offline_partitions)
          and faultline_node_ready == 1) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have no leader.'
          runbook_url: '{{ $externalURL }}/user/PartitionsOffline.txt'
      - alert: PartitionsUnderMinIsr
        expr: >-
          max by (job) ((log_under_min_isr_partitions or stream_under_min_isr_partitions)
          and faultline_node_ready == 1) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions have too few in-sync replicas to commit.'
          runbook_url: '{{ $externalURL }}/user/PartitionsUnderMinIsr.txt'
      - alert: PartitionsUnderReplicated
        expr: >-
          max by (job) ((log_under_replicated_partitions or stream_under_replicated_partitions)
          and faultline_node_ready == 1) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions have a replica that is not in sync.'
          runbook_url: '{{ $externalURL }}/user/PartitionsUnderReplicated.txt'

  - name: stream
    rules:
      - record: stream_job:last_checkpoint:max
        expr: >-
          max by (job, stream_job) (label_replace({__name__=~"stream_.+_last_checkpoint"},
          "stream_job", "$1", "__name__", "stream_(.+)_last_checkpoint"))
      # Only a job's manager reports its checkpoint, and the other nodes 0. This also fires without a manager.
      - alert: StreamCheckpointStalled
        expr: >-
          max_over_time(stream_job:last_checkpoint:max[30s])
          <= max_over_time(stream_job:last_checkpoint:max[5m] offset 30s)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'The job {{ $labels.stream_job }} has completed no checkpoint for a minute.'
          runbook_url: '{{ $externalURL }}/user/StreamCheckpointStalled.txt'

  - name: cache
    rules:
      - alert: CacheStoreUnreachable
        expr: cache_store_breaker_state == 2
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }}'s circuit breaker for the store is open."
          runbook_url: '{{ $externalURL }}/user/CacheStoreUnreachable.txt'
      - alert: CacheWriteBehindBacklog
        expr: cache_unflushed > 10000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} has {{ $value }} writes that have not reached the store.'
          runbook_url: '{{ $externalURL }}/user/CacheWriteBehindBacklog.txt'

  - name: limiter
    rules:
      - alert: LimiterIsolated
        expr: limiter_is_alone == 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} cannot reach the coordinator.'
          runbook_url: '{{ $externalURL }}/user/LimiterIsolated.txt'
      - alert: LimiterBreakerOpen
        expr: limiter_ledger_breaker_state == 2 or limiter_database_breaker_state == 2
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} has an open circuit breaker.'
          runbook_url: '{{ $externalURL }}/user/LimiterBreakerOpen.txt'
      - alert: LimiterShedding
        expr: rate(limiter_shed[1m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} sheds {{ $value | humanize }} queries per second.'
          runbook_url: '{{ $externalURL }}/user/LimiterShedding.txt'

  - name: crdt
    rules:
      - alert: CrdtReplicationLag
        expr: >-
          crdt_applied_updates < on (job) group_left max by (job) (crdt_applied_updates offset 30s)
          and crdt_serving == 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.node }} lacks updates that are more than 30 s old.'
          runbook_url: '{{ $externalURL }}/user/CrdtReplicationLag.txt'
      - alert: CrdtClockAhead
        expr: crdt_clock_too_far_ahead_ms > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }}'s clock is more than a minute ahead of its peers'."
          runbook_url: '{{ $externalURL }}/user/CrdtClockAhead.txt'

  - name: scheduler
    rules:
      - alert: SchedulerJobsStalled
        expr: max by (job) (scheduler_ready_jobs) > 0 and max by (job) (scheduler_leases) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} jobs are ready, but none is running.'
          runbook_url: '{{ $externalURL }}/user/SchedulerJobsStalled.txt'

  - name: operator
    rules:
      - alert: OperatorNotLeading
        expr: max by (job) (operator_is_leading) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: 'No operator holds the leader lease.'
          runbook_url: '{{ $externalURL }}/user/OperatorNotLeading.txt'
      - alert: OperatorDatabaseNotReady
        expr: max by (job) (operator_unready_databases and faultline_node_ready == 1) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} databases have not been ready for 15 minutes.'
          runbook_url: '{{ $externalURL }}/user/OperatorDatabaseNotReady.txt'
      - alert: OperatorBackupOld
        expr: max by (job) (operator_backup_overdue_seconds and faultline_node_ready == 1) > 900
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A scheduled backup is {{ $value | humanizeDuration }} overdue.'
          runbook_url: '{{ $externalURL }}/user/OperatorBackupOld.txt'
