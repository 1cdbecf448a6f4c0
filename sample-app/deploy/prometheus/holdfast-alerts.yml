# SPDX-License-Identifier: Apache-2.0
# Alerts for Prometheus. docs/operations/monitoring.md says what to do about each. They expect the nodes under job="holdfast".
# increase() misses everything before the first scrape, so the rules for single faults also take the count of a new process.
groups:
  - name: holdfast-cluster
    rules:
      - alert: HoldfastDown
        expr: absent(up{job="holdfast"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No node answers
      - alert: HoldfastNodeDown
        expr: up{job="holdfast"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} has not answered for three minutes
      - alert: HoldfastMemberUnreachable
        expr: max by (job) (pekko_cluster_members_unreachable{job="holdfast"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Members have been unreachable for two minutes, and nobody has downed them; their subscriptions stand still
      - alert: HoldfastClusterSplit
        expr: >-
          max by (job) (pekko_cluster_members_up{job="holdfast"}) != min by (job) (pekko_cluster_members_up{job="holdfast"})
          or count by (job) (pekko_cluster_members_up{job="holdfast"}) > max by (job) (pekko_cluster_members_up{job="holdfast"})
          or sum by (job) (increase(holdfast_problems_total{job="holdfast",problem="cluster-split"}[2m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The nodes do not form one cluster

  # Why something fails: docs/operations/monitoring.md, "What is wrong".
  - name: holdfast-problems
    rules:
      - alert: HoldfastCassandraSilent
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="cassandra-silent"}[2m])) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: Cassandra does not answer"
      - alert: HoldfastNoQuorum
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="no-quorum"}[2m])) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: Cassandra answers, but too few replicas do"
      - alert: HoldfastDiskFull
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="disk-full"}[2m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: a disk of Cassandra is almost full"
      - alert: HoldfastCommitlogPeriodic
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="commitlog-periodic"}[2m])) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: Cassandra acknowledges writes before they are on disk"
      - alert: HoldfastNodeUnfit
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="node-unfit"}[2m])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: refuses a store or a table, because its answers could be wrong"
      - alert: HoldfastSchemaUnsafe
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="schema-unsafe"}[2m])) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: the keyspace was changed in a way that a start refuses"
      - alert: HoldfastStoresDiffer
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="stores-differ"}[2m])) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: another member of the cluster uses another store"
      - alert: HoldfastEventsMissing
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="events-missing"}[2m])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: Cassandra lacks events that it has acknowledged"
      - alert: HoldfastLogStuck
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="log-stuck"}[2m])) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: cannot write its writer log, and acknowledges no append"
      - alert: HoldfastFeedStuck
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="feed-stuck"}[2m])) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: a reader of the feed is behind, and does not advance"
      - alert: HoldfastSubscriptionStuck
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="subscription-stuck"}[2m])) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: an instance of a subscription makes no progress"
      - alert: HoldfastClockWrong
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="clock-wrong"}[2m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: its clock differs from that of Cassandra by more than ten seconds"
      - alert: HoldfastSnapshotUnreadable
        expr: |
          sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="snapshot-unreadable"}[10m])) > 0
          or sum by (instance) (holdfast_problems_total{job="holdfast",problem="snapshot-unreadable"}) > 0
            and on (instance) process_uptime_seconds{job="holdfast"} < 600
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: actors recover from older snapshots"
      - alert: HoldfastWriterExpired
        expr: sum by (instance) (increase(holdfast_problems_total{job="holdfast",problem="writer-expired"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: did not reach Cassandra for a day, and has lost its streams"

  - name: holdfast-appends
    rules:
      - alert: HoldfastAppendsUnavailable
        expr: |
          sum by (job) (rate(holdfast_eventstore_appends_seconds_count{job="holdfast",outcome="unavailable"}[5m]))
            > 0.01 * sum by (job) (rate(holdfast_eventstore_appends_seconds_count{job="holdfast"}[5m]))
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: More than one append in a hundred finds the store unavailable
      - alert: HoldfastAppendsUnknown
        expr: sum by (job) (rate(holdfast_eventstore_appends_seconds_count{job="holdfast",outcome="unknown"}[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Appends keep ending without a known outcome, although the store retries them
      - alert: HoldfastAppendsSlow
        expr: |
          histogram_quantile(0.99, sum by (job, le) (rate(holdfast_eventstore_appends_seconds_bucket{job="holdfast",outcome="success"}[5m]))) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: One append in a hundred takes longer than a second

  - name: holdfast-storage
    rules:
      - alert: HoldfastWritesUnavailable
        expr: sum by (instance) (rate(holdfast_journal_writes_seconds_count{job="holdfast",outcome="unavailable"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: Cassandra refuses writes, or streams are lost"
      - alert: HoldfastWritesUnknown
        expr: sum by (instance) (rate(holdfast_journal_writes_seconds_count{job="holdfast",outcome="unknown"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: Cassandra answers writes late or loses connections"
      - alert: HoldfastFenceReadsUnavailable
        expr: sum by (instance) (rate(holdfast_fence_reads_seconds_count{job="holdfast",outcome="unavailable"}[5m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: no write is confirmed while the fence cannot be read"
      - alert: HoldfastUnreadable
        expr: |
          sum by (instance) (increase(holdfast_journal_replays_seconds_count{job="holdfast",outcome="unreadable"}[10m]))
            + sum by (instance) (increase(holdfast_snapshots_loads_seconds_count{job="holdfast",outcome="unreadable"}[10m])) > 0
          or sum by (instance) (holdfast_journal_replays_seconds_count{job="holdfast",outcome="unreadable"})
            + sum by (instance) (holdfast_snapshots_loads_seconds_count{job="holdfast",outcome="unreadable"}) > 0
            and on (instance) process_uptime_seconds{job="holdfast"} < 600
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.instance }}: cannot read what is stored; another version wrote it, or a part is missing"

  - name: holdfast-fence
    rules:
      - alert: HoldfastStreamsLost
        expr: sum by (job) (rate(holdfast_fence_streams_lost_streams_total{job="holdfast"}[5m])) > 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: Nodes have taken streams from each other for a quarter of an hour
      - alert: HoldfastClaimsRepeated
        expr: sum by (job) (rate(holdfast_fence_claims_repeated_claims_total{job="holdfast"}[5m])) > 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: Nodes claim the same streams at once; there may be two clusters

  - name: holdfast-feed
    rules:
      - alert: HoldfastFeedBehind
        expr: max by (instance) (holdfast_feed_delay_milliseconds_max{job="holdfast"}) > 60000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: readers of the feed are more than a minute behind"

  - name: holdfast-subscriptions
    rules:
      - alert: HoldfastSubscriptionBehind
        expr: |
          max by (store, subscription) (holdfast_subscription_lag_seconds{job="holdfast"}) > 60
            unless sum by (store, subscription) (holdfast_subscription_instances{job="holdfast",state="paused"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Subscription {{ $labels.subscription }} is more than a minute behind"
      - alert: HoldfastSubscriptionFailing
        expr: sum by (store, subscription) (increase(holdfast_subscription_failures_total{job="holdfast"}[2m])) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "Subscription {{ $labels.subscription }} keeps failing"
      - alert: HoldfastSubscriptionParked
        expr: sum by (store, subscription) (holdfast_subscription_parked_events{job="holdfast"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Subscription {{ $labels.subscription }} has parked events"
      - alert: HoldfastSubscriptionNotRunning
        expr: sum by (store, subscription) (holdfast_subscription_instances{job="holdfast"}) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Subscription {{ $labels.subscription }} runs on no node"

  - name: holdfast-deadlines
    rules:
      - alert: HoldfastDeadlinesHeld
        expr: max by (process, stream) (holdfast_deadlines_held{job="holdfast"}) > 0
        labels: { severity: critical }
        annotations:
          summary: 'Event {{ $value | printf "%.0f" }} of stream {{ $labels.stream }} holds back all deadlines of {{ $labels.process }}: fix its cause and run holdfast parked replay, or discard it with holdfast parked drop'
      - alert: HoldfastDeadlinesOverdue
        expr: max by (process) (holdfast_deadlines_overdue{job="holdfast"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Process manager {{ $labels.process }} has had overdue deadlines for five minutes"
      - alert: HoldfastDeadlinesFailing
        # The count is 0 for a moment when a deadline is stored for its retry, and when another node takes over.
        expr: max by (process) (max_over_time(holdfast_deadlines_failing{job="holdfast"}[2m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Process manager {{ $labels.process }} has deadlines that keep failing"
      - alert: HoldfastDeadlinesInterrupted
        # Nodes take turns after each interruption, so they count together.
        expr: sum by (process) (increase(holdfast_deadlines_interruptions_total{job="holdfast"}[3m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Process manager {{ $labels.process }} cannot read or write its deadlines, and fires none"

  - name: holdfast-process
    rules:
      - alert: HoldfastHeapFull
        # Each generation of ZGC reports the limit of the whole heap.
        expr: |
          sum by (instance) (jvm_memory_used_bytes{job="holdfast",area="heap"})
            > 0.9 * sum by (instance) (jvm_memory_max_bytes{job="holdfast",area="heap",id!="ZGC Young Generation"} > 0)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: the heap has been more than 90% full for ten minutes"
      - alert: HoldfastErrorsLogged
        expr: |
          sum by (instance) (increase(logback_events_total{job="holdfast",level="error"}[10m])) > 0
          or sum by (instance) (logback_events_total{job="holdfast",level="error"}) > 0
            and on (instance) process_uptime_seconds{job="holdfast"} < 600
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.instance }}: errors in the log"
