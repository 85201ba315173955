groups:
  - name: holdfast
    rules:
      - alert: HoldfastNodeDown
        expr: up{job="holdfast"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "No records are lost, and the other nodes take over. After cluster.node-dead-after, the cluster copies the node's replicas to other nodes. See: holdfast node list"
      - alert: HoldfastMajorityDown
        expr: count(up{job="holdfast"} == 0) >= count(up{job="holdfast"}) / 2
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Half of the nodes or more do not answer: partitions cannot accept writes"
          description: "Start the nodes. No acknowledged record is lost if their disks are intact."
      - alert: HoldfastMetadataUnavailable
        expr: max(holdfast_metadata_available) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The metadata have no majority: topics, groups and replicas cannot change"
          description: "See: holdfast doctor"
      - alert: HoldfastPartitionsUnavailable
        expr: min(holdfast_partitions_unavailable) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have no majority in sync, and accept no records"
          description: "See: holdfast doctor"
      - alert: HoldfastPartitionsUnderReplicated
        expr: max(holdfast_partitions_under_replicated) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} partitions have fewer replicas in sync than configured"
          description: "Stop no node. See: holdfast doctor"
      - alert: HoldfastNodeNotReady
        expr: holdfast_ready == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not caught up, is cut off, or has a sick disk"
          description: "Stop no other node. Its /health/ready gives the reason."
      - alert: HoldfastReplicaDamaged
        expr: holdfast_partitions_damaged > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged replicas that were not replaced"
          description: "Another replica is not healthy either, or no node can take a copy. See: holdfast cluster status --replicas, holdfast cluster events"
      - alert: HoldfastDiskSick
        expr: max_over_time(holdfast_disk_sick[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs or is slow, and the node has given up its leaderships"
          description: "Check the disk, and stop no other node. See: holdfast doctor"
      - alert: HoldfastDiskSlow
        expr: holdfast_disk_delay_millis >= 500
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A flush on {{ $labels.instance }} takes {{ $value }} ms"
          description: "Each write waits for the flushes of a majority. See: holdfast doctor"
      - alert: HoldfastJournalDamaged
        expr: delta(holdfast_journal_damaged_files[1d]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found a damaged file in its journal"
          description: "The node replaces the file. Check its disk. Before you restart the node, run: holdfast scrub"
      - alert: HoldfastDiskFillsUp
        expr: predict_linear(holdfast_disk_free_bytes[1h], 4 * 3600) < 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full in less than four hours at the present rate"
          description: "If less than storage.disk-free-min is free, the node stores no new records. Keep records for a shorter time with holdfast topic update --retain-for, or add nodes."
      - alert: HoldfastDiskFull
        expr: holdfast_disk_full > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} stores no new records because its disk is nearly full"
      - alert: HoldfastOverloaded
        expr: rate(holdfast_refusals_overloaded_total[5m]) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses writes because too many are in progress; clients retry"
      - alert: HoldfastOutgrownRatis
        expr: holdfast_ratis_outgrown > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has more busy partitions than Ratis serves well"
          description: "See: holdfast doctor, holdfast cluster engine shared --plan"
      - alert: HoldfastQueueStalls
        expr: rate(holdfast_queue_stalls_total[10m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "On {{ $labels.instance }} a queue group has ready records and waiting members, but delivers no records"
      - alert: HoldfastGroupFallsBehind
        expr: max by (kind, topic, group) (holdfast_group_oldest_age_seconds) > 3600 and sum by (kind, topic, group) (holdfast_group_lag_records) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.kind }} group {{ $labels.group }} has unprocessed records of topic {{ $labels.topic }} that are more than an hour old"
          description: "See: holdfast queue describe, holdfast group describe. Start more consumers, or find out why they are slow."
      - alert: HoldfastTransactionHoldsReadersBack
        expr: holdfast_transactions_oldest_seconds > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} coordinates a transaction that began more than five minutes ago"
          description: "See: holdfast transaction list --active. Readers of its partitions wait until it ends."
      - alert: HoldfastPreparedRecordUndecided
        expr: holdfast_prepared_oldest_seconds > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a prepared record that has waited for a decision for more than five minutes"
          description: "holdfast doctor names the topic and the producer group. Start or repair a checker of that group."
      - alert: HoldfastDeadLetters
        expr: sum by (topic, group) (holdfast_group_dead_letters) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The queue group {{ $labels.group }} of topic {{ $labels.topic }} has {{ $value }} dead letters"
          description: "holdfast dlq list shows the reasons. holdfast dlq redrive delivers them again, holdfast dlq purge deletes them."
      - alert: HoldfastMemoryShort
        expr: rate(holdfast_memory_shortages_total[2m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has too little memory for {{ $labels.share }}"
          description: "Clients wait or are refused. holdfast_memory_used_bytes shows what uses the memory. Give the node more, or add nodes."
      - alert: HoldfastStateNearlyFull
        expr: holdfast_memory_used_bytes{share="state"} > ignoring (share) 0.4 * holdfast_memory_budget_bytes
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The state of {{ $labels.instance }} takes more than 80 % of its limit"
          description: "At the limit, new topics, groups or sessions are refused. Delete unused ones, or give the nodes more heap."
      - alert: HoldfastTierFails
        expr: holdfast_tier_failing_partitions > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot use the store of the tier, so records stay on the disks and fill them"
          description: "Writes continue while the disks have room. For the cause, run: holdfast tier status"
      - alert: HoldfastTierObjectDamaged
        expr: holdfast_tier_damaged_objects > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has found a missing or damaged object in the tier"
          description: "Its records cannot be read. For its name, run: holdfast tier status"
      - alert: HoldfastNotScrubbed
        expr: time() - holdfast_scrub_finished_millis / 1000 > 30 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not compared its data with the checksums for a month"
          description: "Raise storage.scrub-rate, or run: holdfast scrub"
      - alert: HoldfastCertificateExpires
        expr: holdfast_certificate_expiry_seconds - time() < 14 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }}, or its authority, expires in less than two weeks"
          description: "Run holdfast certificate create with --renew, and copy the files to the nodes. They need no restart."
      - alert: HoldfastSessionsMissRecords
        expr: >-
          increase(holdfast_sessions_missed_records_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "On {{ $labels.instance }} retention has deleted records before MQTT sessions read them"
          description: "Keep the topic's records longer, or delete the sessions of clients that do not return."
      - alert: HoldfastMessagesNotStored
        expr: >-
          increase(holdfast_router_not_stored_total[10m]) > 0
          or increase(holdfast_broker_not_stored_total[10m]) > 0
          or increase(holdfast_broker_from_subjects_lost_total[10m]) > 0
          or increase(holdfast_retained_failed_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "On {{ $labels.instance }} topics or queues have refused messages"
          description: "A publisher without confirms may not know. Look for full queues and disks: holdfast doctor"
      - alert: HoldfastLiveMessagesDropped
        expr: >-
          increase(holdfast_live_dropped_slow_total[10m]) > 0
          or increase(holdfast_live_dropped_between_nodes_total[10m]) > 0
          or increase(holdfast_router_feed_skipped_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "On {{ $labels.instance }} live subscribers have missed messages"
          description: "Find the slow subscribers, and check the network between the nodes."
      - alert: HoldfastTemporaryQueuesRefuse
        expr: >-
          increase(holdfast_temporary_refused_memory_total[10m]) > 0
          or increase(holdfast_temporary_refused_between_nodes_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "On {{ $labels.instance }} messages have not reached temporary queues"
          description: "Use durable queues for backlogs, and check the network between the nodes."
      - alert: HoldfastDeadLettersNotDelivered
        expr: >-
          increase(holdfast_temporary_lost_dead_letters_total[10m]) > 0
          or increase(holdfast_broker_dead_letters_unrouted_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "On {{ $labels.instance }} dead letters have reached no queue"
          description: "Check the bindings of the dead-letter exchanges, and the limits of their queues."
      - alert: HoldfastClientStalled
        expr: holdfast_protocol_stalled_seconds > 900
        labels: { severity: warning }
        annotations:
          summary: "On {{ $labels.instance }} a client of {{ $labels.protocol }} makes no progress with its messages"
          description: "holdfast connection list --stalled 15m names it."
      - alert: HoldfastMirrorBehind
        expr: min without (instance) (holdfast_mirror_lag_seconds) > 120
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "The mirror {{ $labels.topic }} is {{ $value }} s behind its source"
          description: "Check that holdfast mirror run is running. The first copy of a large topic raises this alert too."
      - alert: HoldfastMirrorStopped
        expr: min without (instance) (holdfast_mirror_problem) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "A part of the mirror {{ $labels.topic }} is not copied"
          description: "holdfast mirror status says why."
      - alert: HoldfastMirrorMissedRecords
        expr: min without (instance) (delta(holdfast_mirror_missed_records[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "The source of {{ $labels.topic }} has deleted records before they were copied"
          description: "Raise its retention. Leave out topics that delete records as soon as they are processed."
