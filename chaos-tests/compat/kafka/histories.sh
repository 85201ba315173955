#!/bin/sh
# Runs random histories of consumer groups on Kafka and on three local nodes. Fails unless Kafka's Java clients see the same on both.
#
#   chaos-tests/compat/kafka/histories.sh 7 3    # three histories, with the seeds 7 to 9
#
# Needs iproute2, and root for a network namespace. Transcripts and logs are in the folder target. The variable HOLDFAST names another launcher.
set -eu
# shellcheck source=../comparison.sh
. "$(dirname "$0")/../comparison.sh"
export LOG4J_LEVEL=INFO

# One broker. Its heartbeats are frequent, which shortens the run.
start_original() {
  if [ ! -d "$work/data" ]; then
    printf '%s\n' process.roles=broker,controller node.id=1 controller.quorum.voters=1@127.0.0.1:9093 controller.listener.names=CONTROLLER \
      listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093 "log.dirs=$work/data" offsets.topic.replication.factor=1 \
      offsets.topic.num.partitions=2 group.initial.rebalance.delay.ms=0 group.consumer.min.heartbeat.interval.ms=500 \
      group.consumer.heartbeat.interval.ms=500 > "$work/server.properties"
    start_java server kafka.tools.StorageTool format -c "$work/server.properties" --cluster-id=SG9sZGZhc3RIaXN0b3JpZQ > "$work/format.log" 2>&1
    await_java
  fi
  start_java server kafka.Kafka "$work/server.properties" > "$work/kafka.log" 2>&1
  await_start "$work/kafka.log" grep -q 'Kafka Server started' "$work/kafka.log"
}

compare_histories client histories.GroupHistories "$@"
