# The alerts that docs/guides/operations.md explains. The names are those that Prometheus gives to the metrics.
groups:
  - name: catga
    rules:
      - alert: NoLeader
        expr: catga_cluster_leader_absence_seconds > 5
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.catga_cluster_node_id }} has had no leader for {{ $value | humanizeDuration }}."

      - alert: LeaderChangesOften
        expr: increase(catga_cluster_leader_changes_total[1h]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.catga_cluster_node_id }} has seen {{ $value | humanize }} new leaders in an hour."

      - alert: HeartbeatsLate
        expr: rate(catga_cluster_heartbeats_late_total[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.catga_cluster_node_id }} or its network is overloaded: heartbeats arrive late."

      - alert: MemberSlow
        expr: >-
          histogram_quantile(0.9, sum by (job, catga_cluster_member_id, le)
          (rate(catga_cluster_member_response_time_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.catga_cluster_member_id }} replies slowly to the leader: {{ $value | humanizeDuration }}."

      - alert: LeaderUnreachable
        expr: >-
          sum by (job, instance)
          (rate(catga_cluster_forward_duration_seconds_count{catga_outcome="not_executed"}[3m])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot send commands to a leader."

      - alert: OutcomeUnknown
        # A counter that has just appeared has no increase yet, so its first value counts too.
        expr: >-
          increase(catga_cluster_forward_duration_seconds_count{catga_outcome="unknown"}[5m]) > 0
          or (catga_cluster_forward_duration_seconds_count{catga_outcome="unknown"}
          unless catga_cluster_forward_duration_seconds_count{catga_outcome="unknown"} offset 5m)
        labels: { severity: warning }
        annotations:
          summary: "Nobody knows whether a command was executed: {{ $labels.catga_request_name }}."

      - alert: MessagesNotPublished
        expr: >-
          min by (job) (catga_cluster_outbox_pending) > 0
          unless sum by (job) (rate(catga_outbox_published_total[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} messages wait in the outbox, and none is published."

      - alert: WorkStandsStill
        expr: catga_work_standstill_seconds > 300
        labels: { severity: critical }
        annotations:
          summary: "The work {{ $labels.catga_work_name }} is due but has made no progress for {{ $value | humanizeDuration }}."

      - alert: DeadLetters
        expr: max by (job) (catga_cluster_outbox_dead_letters) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} messages could not be published."

      - alert: RunsFailed
        expr: max by (job, catga_queue_name) (catga_queue_length{catga_run_state="failed"}) > 0
        for: 2m # A saga discards the failed step that it has compensated.
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} runs of {{ $labels.catga_queue_name }} have failed, and wait for a decision."

      - alert: QueueIsBehind
        expr: max by (job, catga_queue_name) (catga_queue_delay_seconds) > 900
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The next run of {{ $labels.catga_queue_name }} has been due for {{ $value | humanizeDuration }}."

      - alert: JobDoesNotRun
        # A counter that has just appeared has no increase yet, so its first value counts too.
        expr: >-
          increase(catga_run_given_up_total{catga_run_state!="failed"}[15m]) > 0
          or (catga_run_given_up_total{catga_run_state!="failed"}
          unless catga_run_given_up_total{catga_run_state!="failed"} offset 15m)
        labels: { severity: warning }
        annotations:
          summary: "Runs of {{ $labels.catga_request_name }} were {{ $labels.catga_run_state }}."

      - alert: StoreNearlyFull
        expr: max by (job) (catga_cluster_store_utilization_ratio) > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the replicated store is used."

      - alert: TaskRestartsOften
        expr: sum by (job, catga_cluster_task_name) (increase(catga_cluster_task_restarts_total[15m])) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.catga_cluster_task_name }} has restarted {{ $value | humanize }} times in 15 minutes."

      - alert: KeysNotServed
        expr: max by (job, catga_cluster_task_name) (catga_cluster_keys_unserved) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} keys of {{ $labels.catga_cluster_task_name }} run on no node, or keep failing."

      - alert: StateFolderLarge
        expr: catga_cluster_state_size_bytes > 1e9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The state folder of {{ $labels.catga_cluster_node_id }} uses {{ $value | humanize }}B."

      - alert: CertificateExpiresSoon
        expr: catga_cluster_certificate_validity_seconds < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: >-
            The {{ $labels.catga_cluster_certificate_usage }} certificate of {{ $labels.catga_cluster_node_id }} expires
            in {{ $value | humanizeDuration }}.
