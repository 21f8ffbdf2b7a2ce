# Run it with: promtool test rules alerts-test.yml
rule_files: [ alerts.yml ]
evaluation_interval: 15s

tests:
  - name: A healthy cluster raises no alert
    interval: 15s
    input_series:
      - { series: 'catga_cluster_leader_changes_total', values: '1x240' }
      - { series: 'catga_cluster_heartbeats_late_total', values: '3x240' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="0.01"}', values: '0+100x240' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="+Inf"}', values: '0+100x240' }
      - { series: 'catga_cluster_forward_duration_seconds_count{catga_outcome="answered"}', values: '0+9x240' }
      - { series: 'catga_cluster_outbox_pending', values: '2x240' }
      - { series: 'catga_outbox_published_total', values: '0+9x240' }
      - { series: 'catga_cluster_outbox_dead_letters', values: '0x240' }
      - { series: 'catga_work_standstill_seconds', values: '0.01x240' }
      - { series: 'catga_cluster_store_utilization_ratio', values: '0.5x240' }
      - { series: 'catga_queue_length{catga_run_state="failed"}', values: '0x240' }
      - { series: 'catga_queue_delay_seconds', values: '3x240' }
      - { series: 'catga_run_given_up_total{catga_run_state="skipped"}', values: '2x240' }
      # A failover is just ending, and a task has failed twice.
      - { series: 'catga_cluster_leader_absence_seconds', values: '0x239 4' }
      - { series: 'catga_cluster_task_restarts_total', values: '0x220 2x19' }
      - { series: 'catga_cluster_keys_unserved', values: '0x240' }
      - { series: 'catga_cluster_state_size_bytes', values: '9e8x240' }
      - { series: 'catga_cluster_certificate_validity_seconds', values: '700000x240' }
    promql_expr_test:
      - { expr: 'ALERTS', eval_time: 1h, exp_samples: [] }

  - name: A cluster in trouble raises all alerts
    interval: 15s
    input_series:
      - { series: 'catga_cluster_leader_changes_total', values: '0+1x240' }
      - { series: 'catga_cluster_heartbeats_late_total', values: '0+30x240' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="0.01"}', values: '0x240' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="0.5"}', values: '0+100x240' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="+Inf"}', values: '0+100x240' }
      - { series: 'catga_cluster_forward_duration_seconds_count{catga_outcome="not_executed"}', values: '0+1x240' }
      # The first unknown outcome, a minute ago.
      - { series: 'catga_cluster_forward_duration_seconds_count{catga_outcome="unknown"}', values: '_x235 1x4' }
      - { series: 'catga_cluster_outbox_pending', values: '7x240' }
      - { series: 'catga_outbox_published_total', values: '5x240' }
      - { series: 'catga_cluster_outbox_dead_letters', values: '1x240' }
      - { series: 'catga_work_standstill_seconds', values: '0+15x240' }
      - { series: 'catga_cluster_store_utilization_ratio', values: '0.85x240' }
      - { series: 'catga_queue_length{catga_run_state="failed"}', values: '1x240' }
      - { series: 'catga_queue_delay_seconds', values: '0+15x240' }
      - { series: 'catga_run_given_up_total{catga_run_state="skipped"}', values: '0+1x240' }
      - { series: 'catga_cluster_leader_absence_seconds', values: '0x239 6' }
      - { series: 'catga_cluster_task_restarts_total', values: '0+1x240' }
      - { series: 'catga_cluster_keys_unserved', values: '20x240' }
      - { series: 'catga_cluster_state_size_bytes', values: '1.1e9x240' }
      - { series: 'catga_cluster_certificate_validity_seconds', values: '86400-15x240' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="LeaderChangesOften"}', value: 1 }
          - { labels: '{alertname="HeartbeatsLate"}', value: 1 }
          - { labels: '{alertname="MemberSlow"}', value: 1 }
          - { labels: '{alertname="LeaderUnreachable"}', value: 1 }
          - { labels: '{alertname="OutcomeUnknown"}', value: 1 }
          - { labels: '{alertname="MessagesNotPublished"}', value: 1 }
          - { labels: '{alertname="WorkStandsStill"}', value: 1 }
          - { labels: '{alertname="DeadLetters"}', value: 1 }
          - { labels: '{alertname="RunsFailed"}', value: 1 }
          - { labels: '{alertname="QueueIsBehind"}', value: 1 }
          - { labels: '{alertname="JobDoesNotRun"}', value: 1 }
          - { labels: '{alertname="StoreNearlyFull"}', value: 1 }
          - { labels: '{alertname="NoLeader"}', value: 1 }
          - { labels: '{alertname="TaskRestartsOften"}', value: 1 }
          - { labels: '{alertname="KeysNotServed"}', value: 1 }
          - { labels: '{alertname="StateFolderLarge"}', value: 1 }
          - { labels: '{alertname="CertificateExpiresSoon"}', value: 1 }

  - name: Metrics that are exported once a minute raise the same alerts
    interval: 1m
    input_series:
      - { series: 'catga_cluster_leader_changes_total', values: '0+4x60' }
      - { series: 'catga_cluster_heartbeats_late_total', values: '0+120x60' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="0.1"}', values: '0x60' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="0.25"}', values: '0+400x60' }
      - { series: 'catga_cluster_member_response_time_seconds_bucket{le="+Inf"}', values: '0+400x60' }
      # No leader for the last two minutes.
      - { series: 'catga_cluster_forward_duration_seconds_count{catga_outcome="not_executed"}', values: '0x57 5 10 15' }
      - { series: 'catga_cluster_forward_duration_seconds_count{catga_outcome="unknown"}', values: '_x58 1x2' }
      - { series: 'catga_cluster_outbox_pending', values: '7x60' }
      - { series: 'catga_outbox_published_total', values: '5x60' }
      - { series: 'catga_cluster_outbox_dead_letters', values: '1x60' }
      - { series: 'catga_work_standstill_seconds', values: '0+60x60' }
      - { series: 'catga_cluster_store_utilization_ratio', values: '0.85x60' }
      - { series: 'catga_queue_length{catga_run_state="failed"}', values: '1x60' }
      - { series: 'catga_queue_delay_seconds', values: '0+60x60' }
      - { series: 'catga_run_given_up_total{catga_run_state="skipped"}', values: '0+1x60' }
      - { series: 'catga_cluster_leader_absence_seconds', values: '0x59 6' }
      - { series: 'catga_cluster_task_restarts_total', values: '0+1x60' }
      - { series: 'catga_cluster_keys_unserved', values: '20x60' }
      - { series: 'catga_cluster_state_size_bytes', values: '1.1e9x60' }
      - { series: 'catga_cluster_certificate_validity_seconds', values: '86400-60x60' }
    promql_expr_test:
      - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 1h
        exp_samples: [ { labels: '{}', value: 17 } ]

  - name: Keys that are moving to another node raise no alert
    interval: 15s
    input_series:
      - { series: 'catga_cluster_keys_unserved', values: '0x15 20x4' }
    alert_rule_test:
      - { alertname: KeysNotServed, eval_time: 5m, exp_alerts: [] }
