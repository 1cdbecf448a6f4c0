# SPDX-License-Identifier: Apache-2.0
# promtool test rules holdfast-alerts.test.yml
rule_files: [holdfast-alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster is silent
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast",instance="a"}', values: 1x30 }
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="a"}', values: 3x30 }
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="b"}', values: 3x30 }
      - { series: 'pekko_cluster_members_unreachable{job="holdfast",instance="a"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="cassandra-silent"}', values: 0 1 1x28 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="no-quorum"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="disk-full"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="commitlog-periodic"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="log-stuck"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="feed-stuck"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="subscription-stuck"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="clock-wrong"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="node-unfit"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="schema-unsafe"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="stores-differ"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="events-missing"}', values: 0x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="writer-expired"}', values: 0x30 }
      - { series: 'holdfast_eventstore_appends_seconds_count{job="holdfast",instance="a",outcome="success"}', values: 0+6000x30 }
      - { series: 'holdfast_eventstore_appends_seconds_count{job="holdfast",instance="a",outcome="unavailable"}', values: 0x30 }
      - { series: 'holdfast_eventstore_appends_seconds_bucket{job="holdfast",instance="a",outcome="success",le="0.01"}', values: 0+6000x30 }
      - { series: 'holdfast_eventstore_appends_seconds_bucket{job="holdfast",instance="a",outcome="success",le="+Inf"}', values: 0+6000x30 }
      - { series: 'holdfast_journal_writes_seconds_count{job="holdfast",instance="a",outcome="unknown"}', values: 0x30 }
      - { series: 'holdfast_fence_streams_lost_streams_total{job="holdfast",instance="a"}', values: 0 3 3x28 }
      - { series: 'holdfast_feed_delay_milliseconds_max{job="holdfast",instance="a"}', values: 40x30 }
      - { series: 'holdfast_subscription_lag_seconds{job="holdfast",store="holdfast",subscription="s"}', values: 0+60x30 }
      - { series: 'holdfast_subscription_instances{job="holdfast",store="holdfast",subscription="s",state="paused"}', values: 2x30 }
      - { series: 'holdfast_subscription_failures_total{job="holdfast",store="holdfast",subscription="s"}', values: 0 1 1x28 }
      - { series: 'holdfast_subscription_parked_events{job="holdfast",store="holdfast",subscription="s"}', values: 0x30 }
      - { series: 'jvm_memory_used_bytes{job="holdfast",instance="a",area="heap",id="old"}', values: 50x30 }
      - { series: 'jvm_memory_max_bytes{job="holdfast",instance="a",area="heap",id="old"}', values: 100x30 }
      - { series: 'jvm_memory_max_bytes{job="holdfast",instance="a",area="heap",id="survivor"}', values: -1x30 }
    promql_expr_test:
      - expr: ALERTS
        eval_time: 25m
        exp_samples: []

  - name: an event that holds back all deadlines is named at once
    interval: 1m
    input_series:
      - { series: 'holdfast_deadlines_held{job="holdfast",instance="a",process="p",stream="Payment|7"}', values: _ 3 }
    alert_rule_test:
      - eval_time: 1m
        alertname: HoldfastDeadlinesHeld
        exp_alerts:
          - exp_labels: { severity: critical, process: p, stream: Payment|7 }
            exp_annotations:
              summary: 'Event 3 of stream Payment|7 holds back all deadlines of p: fix its cause and run holdfast parked replay, or discard it with holdfast parked drop'

  - name: deadlines that recover within minutes are silent
    interval: 1m
    input_series:
      - { series: 'holdfast_deadlines_overdue{job="holdfast",instance="a",process="p"}', values: 0x12 90000 40000 100 0x5 }
      - { series: 'holdfast_deadlines_failing{job="holdfast",instance="a",process="p"}', values: 0x12 1 1 0x6 }
      - { series: 'holdfast_deadlines_interruptions_total{job="holdfast",instance="a",process="p"}', values: 0x12 1x7 }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname=~"HoldfastDeadlines.*",alertstate="firing"}[25m])
        eval_time: 25m
        exp_samples: []

  - name: everything that can go wrong
    interval: 1m
    input_series:
      - { series: 'up{job="holdfast",instance="a"}', values: 1x30 }
      - { series: 'up{job="holdfast",instance="b"}', values: 0x30 }
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="a"}', values: 3x30 }
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="b"}', values: 1x30 }
      - { series: 'pekko_cluster_members_unreachable{job="holdfast",instance="a"}', values: 1x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="cassandra-silent"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="no-quorum"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="disk-full"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="commitlog-periodic"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="log-stuck"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="feed-stuck"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="subscription-stuck"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="clock-wrong"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="node-unfit"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="schema-unsafe"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="stores-differ"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="events-missing"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="writer-expired"}', values: 0+3x30 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="snapshot-unreadable"}', values: 0+3x30 }
      - { series: 'holdfast_eventstore_appends_seconds_count{job="holdfast",instance="a",outcome="success"}', values: 0+6000x30 }
      - { series: 'holdfast_eventstore_appends_seconds_count{job="holdfast",instance="a",outcome="unavailable"}', values: 0+600x30 }
      - { series: 'holdfast_eventstore_appends_seconds_count{job="holdfast",instance="a",outcome="unknown"}', values: 0+1x30 }
      - { series: 'holdfast_eventstore_appends_seconds_bucket{job="holdfast",instance="a",outcome="success",le="1.0"}', values: 0+5000x30 }
      - { series: 'holdfast_eventstore_appends_seconds_bucket{job="holdfast",instance="a",outcome="success",le="2.0"}', values: 0+6000x30 }
      - { series: 'holdfast_eventstore_appends_seconds_bucket{job="holdfast",instance="a",outcome="success",le="+Inf"}', values: 0+6000x30 }
      - { series: 'holdfast_journal_writes_seconds_count{job="holdfast",instance="a",outcome="unavailable"}', values: 0+1x30 }
      - { series: 'holdfast_journal_writes_seconds_count{job="holdfast",instance="a",outcome="unknown"}', values: 0+1x30 }
      - { series: 'holdfast_fence_reads_seconds_count{job="holdfast",instance="a",outcome="unavailable"}', values: 0+1x30 }
      - { series: 'holdfast_journal_replays_seconds_count{job="holdfast",instance="a",outcome="unreadable"}', values: 0+1x30 }
      - { series: 'holdfast_snapshots_loads_seconds_count{job="holdfast",instance="a",outcome="unreadable"}', values: 0x30 }
      - { series: 'holdfast_fence_streams_lost_streams_total{job="holdfast",instance="a"}', values: 0+1x30 }
      - { series: 'holdfast_fence_claims_repeated_claims_total{job="holdfast",instance="a"}', values: 0+1x30 }
      - { series: 'holdfast_feed_delay_milliseconds_max{job="holdfast",instance="a"}', values: 90000x30 }
      - { series: 'holdfast_subscription_lag_seconds{job="holdfast",store="holdfast",subscription="s"}', values: 0+60x30 }
      - { series: 'holdfast_subscription_instances{job="holdfast",store="holdfast",subscription="s",state="paused"}', values: 0x30 }
      - { series: 'holdfast_subscription_failures_total{job="holdfast",store="holdfast",subscription="s"}', values: 0+6x30 }
      - { series: 'holdfast_subscription_parked_events{job="holdfast",store="holdfast",subscription="s"}', values: 3x30 }
      - { series: 'holdfast_deadlines_overdue{job="holdfast",instance="a",process="p"}', values: 500x30 }
      - { series: 'holdfast_deadlines_failing{job="holdfast",instance="a",process="p"}', values: 1x22 0 1x6 }
      - { series: 'holdfast_deadlines_interruptions_total{job="holdfast",instance="a",process="p"}', values: 0+1x30 }
      - { series: 'jvm_memory_used_bytes{job="holdfast",instance="a",area="heap",id="old"}', values: 95x30 }
      - { series: 'jvm_memory_max_bytes{job="holdfast",instance="a",area="heap",id="old"}', values: 100x30 }
      - { series: 'logback_events_total{job="holdfast",instance="a",level="error"}', values: 0+1x30 }
    promql_expr_test:
      - expr: sort(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="HoldfastNodeDown"}', value: 1 }
          - { labels: '{alertname="HoldfastMemberUnreachable"}', value: 1 }
          - { labels: '{alertname="HoldfastClusterSplit"}', value: 1 }
          - { labels: '{alertname="HoldfastCassandraSilent"}', value: 1 }
          - { labels: '{alertname="HoldfastNoQuorum"}', value: 1 }
          - { labels: '{alertname="HoldfastDiskFull"}', value: 1 }
          - { labels: '{alertname="HoldfastCommitlogPeriodic"}', value: 1 }
          - { labels: '{alertname="HoldfastLogStuck"}', value: 1 }
          - { labels: '{alertname="HoldfastFeedStuck"}', value: 1 }
          - { labels: '{alertname="HoldfastSubscriptionStuck"}', value: 1 }
          - { labels: '{alertname="HoldfastClockWrong"}', value: 1 }
          - { labels: '{alertname="HoldfastNodeUnfit"}', value: 1 }
          - { labels: '{alertname="HoldfastSchemaUnsafe"}', value: 1 }
          - { labels: '{alertname="HoldfastStoresDiffer"}', value: 1 }
          - { labels: '{alertname="HoldfastEventsMissing"}', value: 1 }
          - { labels: '{alertname="HoldfastWriterExpired"}', value: 1 }
          - { labels: '{alertname="HoldfastSnapshotUnreadable"}', value: 1 }
          - { labels: '{alertname="HoldfastAppendsUnavailable"}', value: 1 }
          - { labels: '{alertname="HoldfastAppendsUnknown"}', value: 1 }
          - { labels: '{alertname="HoldfastAppendsSlow"}', value: 1 }
          - { labels: '{alertname="HoldfastWritesUnavailable"}', value: 1 }
          - { labels: '{alertname="HoldfastWritesUnknown"}', value: 1 }
          - { labels: '{alertname="HoldfastFenceReadsUnavailable"}', value: 1 }
          - { labels: '{alertname="HoldfastUnreadable"}', value: 1 }
          - { labels: '{alertname="HoldfastStreamsLost"}', value: 1 }
          - { labels: '{alertname="HoldfastClaimsRepeated"}', value: 1 }
          - { labels: '{alertname="HoldfastFeedBehind"}', value: 1 }
          - { labels: '{alertname="HoldfastSubscriptionBehind"}', value: 1 }
          - { labels: '{alertname="HoldfastSubscriptionFailing"}', value: 1 }
          - { labels: '{alertname="HoldfastSubscriptionParked"}', value: 1 }
          - { labels: '{alertname="HoldfastSubscriptionNotRunning"}', value: 1 }
          - { labels: '{alertname="HoldfastDeadlinesOverdue"}', value: 1 }
          - { labels: '{alertname="HoldfastDeadlinesFailing"}', value: 1 }
          - { labels: '{alertname="HoldfastDeadlinesInterrupted"}', value: 1 }
          - { labels: '{alertname="HoldfastHeapFull"}', value: 1 }
          - { labels: '{alertname="HoldfastErrorsLogged"}', value: 1 }

  - name: two clusters have the same size
    interval: 1m
    input_series:
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="a"}', values: 1x10 }
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="b"}', values: 1x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="HoldfastClusterSplit",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: the other cluster is not scraped
    interval: 1m
    input_series:
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="a"}', values: 1x10 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="a",problem="cluster-split"}', values: 0+3x10 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="HoldfastClusterSplit",alertstate="firing"})
        eval_time: 8m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: a node takes two minutes to join
    interval: 1m
    input_series:
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="a"}', values: 1 1 1 1 1 1 1 1 2 2 }
      - { series: 'pekko_cluster_members_up{job="holdfast",instance="b"}', values: _ _ _ _ _ _ 0 0 2 2 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="HoldfastClusterSplit",alertstate="firing"})
        eval_time: 8m
        exp_samples: []

  - name: faults before the first scrape count, but only in a new process
    interval: 1m
    input_series:
      - { series: 'process_uptime_seconds{job="holdfast",instance="new"}', values: 20+60x15 }
      - { series: 'process_uptime_seconds{job="holdfast",instance="old"}', values: 9000+60x15 }
      - { series: 'logback_events_total{job="holdfast",instance="old",level="error"}', values: 1x15 }
      - { series: 'logback_events_total{job="holdfast",instance="new",level="error"}', values: 1x15 }
      - { series: 'holdfast_problems_total{job="holdfast",instance="new",problem="snapshot-unreadable"}', values: 1x15 }
      - { series: 'holdfast_journal_replays_seconds_count{job="holdfast",instance="new",outcome="unreadable"}', values: 1x15 }
      - { series: 'holdfast_snapshots_loads_seconds_count{job="holdfast",instance="new",outcome="unreadable"}', values: 0x15 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{instance!="",alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="HoldfastErrorsLogged",instance="new"}', value: 1 }
          - { labels: '{alertname="HoldfastSnapshotUnreadable",instance="new"}', value: 1 }
          - { labels: '{alertname="HoldfastUnreadable",instance="new"}', value: 1 }
      - expr: ALERTS{instance!=""}
        eval_time: 12m
        exp_samples: []

  - name: each generation of ZGC reports the limit of the whole heap
    interval: 1m
    input_series:
      - { series: 'jvm_memory_used_bytes{job="holdfast",instance="a",area="heap",id="ZGC Old Generation"}', values: 85x15 }
      - { series: 'jvm_memory_used_bytes{job="holdfast",instance="a",area="heap",id="ZGC Young Generation"}', values: 10x15 }
      - { series: 'jvm_memory_max_bytes{job="holdfast",instance="a",area="heap",id="ZGC Old Generation"}', values: 100x15 }
      - { series: 'jvm_memory_max_bytes{job="holdfast",instance="a",area="heap",id="ZGC Young Generation"}', values: 100x15 }
    promql_expr_test:
      - expr: count(ALERTS{alertname="HoldfastHeapFull",alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{}', value: 1 }]

  - name: nobody is there
    interval: 1m
    input_series: []
    alert_rule_test:
      - eval_time: 5m
        alertname: HoldfastDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: No node answers }
