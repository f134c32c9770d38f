# For "promtool test rules". Each cluster is healthy for 5 minutes, faulty for 20, and healthy again for 20.
rule_files: [../../docker/cluster/alerts.yml]
evaluation_interval: 15s
tests:
  - name: NodeDown
    interval: 15s
    input_series:
      - { series: 'up{job="nodes",node="n1"}', values: '1x19 0x79 1x79' }
      - { series: 'up{job="nodes",node="n2"}', values: '1x179' }
    promql_expr_test:
      - &before { eval_time: 4m45s, expr: ALERTS }
      - &after { eval_time: 44m, expr: ALERTS }
      - <<: &during
          eval_time: 24m
          expr: count by (alertname, node, stream_job) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="NodeDown",node="n1"}', value: 1 }
  - name: NodeRestarting
    interval: 15s
    input_series:
      - { series: 'process_start_time_seconds{job="nodes",node="n1"}', values: '1x19 2+1x79 81x79' }
      - { series: 'process_start_time_seconds{job="nodes",node="n2"}', values: '1x89 2x89' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="NodeRestarting",node="n1"}', value: 1 }
  - name: NodeNotReady
    interval: 15s
    input_series:
      - { series: 'faultline_node_ready{job="nodes",node="n1"}', values: '1x19 0x79 1x79' }
      - { series: 'faultline_node_ready{job="nodes",node="n2"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="NodeNotReady",node="n1"}', value: 1 }
  - name: DiskAlmostFull
    interval: 15s
    input_series:
      - { series: 'faultline_disk_available_bytes{job="nodes",node="n1"}', values: '11x19 9x79 11x79' }
      - { series: 'faultline_disk_size_bytes{job="nodes",node="n1"}', values: '100x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="DiskAlmostFull",node="n1"}', value: 1 }
  - name: DiskFull
    interval: 15s
    input_series:
      - series: 'faultline_log_events_total{job="nodes",node="n1",event="disk-full"}'
        values: '_x20 1+75x79 5926x79'
      - { series: 'faultline_disk_available_bytes{job="nodes",node="n2"}', values: '1x19 0x79 1x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="DiskFull",node="n1"}', value: 1 }
          - { labels: '{alertname="DiskFull",node="n2"}', value: 1 }
  - name: DiskFailed
    interval: 15s
    input_series:
      - series: 'faultline_log_events_total{job="nodes",node="n1",event="disk-failed"}'
        values: '_x20 1x79 stale'
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="DiskFailed",node="n1"}', value: 1 }
  - name: NoLeader
    interval: 15s
    input_series:
      - { series: 'faultline_node_ready{job="nodes",node="n1"}', values: '1x19 0x79 1x79' }
      - { series: 'faultline_node_ready{job="nodes",node="n2"}', values: '1x19 0x79 1x79' }
      - { series: 'log_term{job="nodes",node="n1"}', values: '1x179' }
      - { series: 'log_term{job="nodes",node="n2"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="NodeNotReady",node="n1"}', value: 1 }
          - { labels: '{alertname="NodeNotReady",node="n2"}', value: 1 }
          - { labels: '{alertname="NoLeader"}', value: 1 }
  - name: FrequentElections
    interval: 15s
    input_series:
      - { series: 'raft_term{job="nodes",node="n1"}', values: '1x19 2+1x79 81x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="FrequentElections"}', value: 1 }
  - name: ReplicationLag
    interval: 15s
    input_series:
      - { series: 'scheduler_commit_index{job="nodes",node="n1"}', values: '0+150000x179' }
      - series: 'scheduler_commit_index{job="nodes",node="n2"}'
        values: '0+149990x19 2849810x79 14990000+150000x79'
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="ReplicationLag",node="n2"}', value: 1 }
  - name: RaftBackupOld
    interval: 15s
    input_series:
      - { series: 'raft_backup_age_seconds{job="nodes",node="n1"}', values: '3700x19 7300x79 3700x79' }
      - { series: 'raft_backup_interval_seconds{job="nodes",node="n1"}', values: '3600x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="RaftBackupOld",node="n1"}', value: 1 }
  - name: KvShardWithoutLeader
    interval: 15s
    input_series:
      - { series: 'kv_shards{job="nodes",node="n1"}', values: '3x179' }
      - { series: 'kv_shards_led{job="nodes",node="n1"}', values: '2x179' }
      - { series: 'kv_shards_led{job="nodes",node="n2"}', values: '1x19 0x79 1x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="KvShardWithoutLeader"}', value: 1 }
  - name: KvReplicationLag
    interval: 15s
    input_series:
      - { series: 'kv_lagging_peers{job="nodes",node="n1"}', values: '0x19 1x79 0x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="KvReplicationLag",node="n1"}', value: 1 }
  - name: PartitionsOffline
    interval: 15s
    input_series:
      - { series: 'log_offline_partitions{job="nodes",node="n1"}', values: '0x19 2x79 0x79' }
      - { series: 'faultline_node_ready{job="nodes",node="n1"}', values: '1x179' }
      - { series: 'log_offline_partitions{job="nodes",node="n2"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="PartitionsOffline"}', value: 1 }
  - name: PartitionsUnderMinIsr
    interval: 15s
    input_series:
      - { series: 'log_under_min_isr_partitions{job="nodes",node="n1"}', values: '0x19 2x79 0x79' }
      - { series: 'faultline_node_ready{job="nodes",node="n1"}', values: '1x179' }
      - { series: 'log_under_min_isr_partitions{job="nodes",node="n2"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="PartitionsUnderMinIsr"}', value: 1 }
  - name: PartitionsUnderReplicated
    interval: 15s
    input_series:
      - { series: 'stream_under_replicated_partitions{job="nodes",node="n1"}', values: '0x19 2x79 0x79' }
      - { series: 'faultline_node_ready{job="nodes",node="n1"}', values: '1x179' }
      - { series: 'stream_under_replicated_partitions{job="nodes",node="n2"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="PartitionsUnderReplicated"}', value: 1 }
  - name: StreamCheckpointStalled
    interval: 15s
    input_series:
      - { series: 'stream_counter_last_checkpoint{job="nodes",node="n1"}', values: '1+75x19 0x159' }
      - { series: 'stream_counter_last_checkpoint{job="nodes",node="n2"}', values: '0x19 1426x79 1500+75x79' }
      - { series: 'stream_words_last_checkpoint{job="nodes",node="n1"}', values: '1+75x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="StreamCheckpointStalled",stream_job="counter"}', value: 1 }
  - name: CacheStoreUnreachable
    interval: 15s
    input_series:
      - { series: 'cache_store_breaker_state{job="nodes",node="n2"}', values: '0x19 2x79 0x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="CacheStoreUnreachable",node="n2"}', value: 1 }
  - name: CacheWriteBehindBacklog
    interval: 15s
    input_series:
      - { series: 'cache_unflushed{job="nodes",node="n2"}', values: '500x19 20000x79 500x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="CacheWriteBehindBacklog",node="n2"}', value: 1 }
  - name: LimiterIsolated
    interval: 15s
    input_series:
      - { series: 'limiter_is_alone{job="nodes",node="n1"}', values: '0x19 1x79 0x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="LimiterIsolated",node="n1"}', value: 1 }
  - name: LimiterBreakerOpen
    interval: 15s
    input_series:
      - { series: 'limiter_ledger_breaker_state{job="nodes",node="n1"}', values: '0x19 2x79 0x79' }
      - { series: 'limiter_database_breaker_state{job="nodes",node="n2"}', values: '1x19 2x79 1x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="LimiterBreakerOpen",node="n1"}', value: 1 }
          - { labels: '{alertname="LimiterBreakerOpen",node="n2"}', value: 1 }
  - name: LimiterShedding
    interval: 15s
    input_series:
      - { series: 'limiter_shed{job="nodes",node="n1"}', values: '0x19 10+10x79 800x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="LimiterShedding",node="n1"}', value: 1 }
  - name: CrdtReplicationLag
    interval: 15s
    input_series:
      - { series: 'crdt_applied_updates{job="nodes",node="n1"}', values: '0+100x179' }
      - { series: 'crdt_applied_updates{job="nodes",node="n2"}', values: '0+99x19 1881x79 9990+100x79' }
      - { series: 'crdt_serving{job="nodes",node="n2"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="CrdtReplicationLag",node="n2"}', value: 1 }
  - name: CrdtClockAhead
    interval: 15s
    input_series:
      - { series: 'crdt_clock_too_far_ahead_ms{job="nodes",node="n1"}', values: '0x19 5000x79 0x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="CrdtClockAhead",node="n1"}', value: 1 }
  - name: SchedulerJobsStalled
    interval: 15s
    input_series:
      - { series: 'scheduler_ready_jobs{job="nodes",node="n1"}', values: '5x179' }
      - { series: 'scheduler_leases{job="nodes",node="n1"}', values: '3x19 0x79 3x79' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="SchedulerJobsStalled"}', value: 1 }
  - name: OperatorNotLeading
    interval: 15s
    input_series:
      - { series: 'operator_is_leading{job="nodes",node="n1"}', values: '1x19 0x79 1x79' }
      - { series: 'operator_is_leading{job="nodes",node="n2"}', values: '0x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="OperatorNotLeading"}', value: 1 }
  - name: OperatorDatabaseNotReady
    interval: 15s
    input_series:
      - { series: 'operator_unready_databases{job="nodes",node="n1"}', values: '0x19 1x79 0x79' }
      - { series: 'faultline_node_ready{job="nodes",node="n1"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="OperatorDatabaseNotReady"}', value: 1 }
  - name: OperatorBackupOld
    interval: 15s
    input_series:
      - { series: 'operator_backup_overdue_seconds{job="nodes",node="n1"}', values: '30x19 1000x79 30x79' }
      - { series: 'faultline_node_ready{job="nodes",node="n1"}', values: '1x179' }
    promql_expr_test:
      - *before
      - *after
      - <<: *during
        exp_samples:
          - { labels: '{alertname="OperatorBackupOld"}', value: 1 }
