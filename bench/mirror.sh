#!/bin/sh
# Copies a backlog from three Kafka brokers to three nodes, with holdfast mirror and with MirrorMaker 2 in turn. Takes about 10 minutes.
#
#   bench/mirror.sh
#   ENGINE=shared RUNS="mirror:16:1000 mirror:1000:1000" bench/mirror.sh
#
# A run is TOOL:PARTITIONS:MEGABYTES, with records of 1 KB. The first one also warms the servers. The tool mm2 has MirrorMaker's default
# settings and heap; mm2-tuned has two tasks, and batches of 512 KiB. The rate counts from the first copied record to the last, and
# memory is the peak resident size of the tool.
. "$(dirname "$0")/lib.sh"
runs=${RUNS:-mirror:16:1000 mm2:16:1000 mm2-tuned:16:1000 mirror:16:1000 mirror:16:3000 mirror:1000:1000}
copier=

# start_mirror_maker SETTING...
start_mirror_maker() {
  # Each run has an alias of its own, because MirrorMaker stores its positions under it.
  printf '%s\n' "clusters = from$round, to" "from$round.bootstrap.servers = $brokers" "to.bootstrap.servers = $servers" \
    "from$round->to.enabled = true" "from$round->to.topics = $topic" "replication.factor = 3" \
    "replication.policy.class = org.apache.kafka.connect.mirror.IdentityReplicationPolicy" "$@" > "$work/mm2.properties"
  "$java" -Xms256M -Xmx2G -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -cp "$work/mirror-maker/lib/*" \
    org.apache.kafka.connect.mirror.MirrorMaker "$work/mm2.properties" --clusters to > "$work/copier.log" 2>&1 &
}

mirror_load() {
  "$java" -Xmx256m -cp "$classpath" io.holdfast.bench.peer.MirrorLoad topic="$topic" partitions="$partitions" megabytes="$megabytes" "$@" \
    2> "$work/load.log" || { cat "$work/load.log" "$work/copier.log" >&2; exit 1; }
}

build
mkdir -p "$work"
fetch_jars kafka
fetch_jars mirror-maker
system=none
trap '[ -z "$copier" ] || kill -9 "$copier" || true; stop_system; down_kafka' EXIT
trap 'exit 1' INT TERM
up_kafka
brokers=$servers
start_system "${ENGINE:-ratis}"
printf '%s\n' '| tool | partitions | MB | MB/s | memory, MB | processor time, s |' '|---|---|---|---|---|---|'
round=0
for run in $runs; do
  round=$((round + 1)) tool=${run%%:*} megabytes=${run##*:} partitions=$(echo "$run" | cut -d: -f2)
  topic=backlog-$partitions-$megabytes
  mirror_load fill="$brokers"
  case $tool in
    mirror) "$root/holdfast" mirror run "$topic" --from-kafka "$brokers" -a "$own_servers" > "$work/copier.log" 2>&1 & ;;
    mm2) start_mirror_maker ;;
    mm2-tuned) start_mirror_maker "tasks.max = 2" "to.producer.batch.size = 524288" "from$round.consumer.max.poll.records = 5000" ;;
    *) echo "there is no tool $tool: choose from mirror, mm2 and mm2-tuned" >&2; exit 2 ;;
  esac
  copier=$!
  mirror_load watch="$own_servers" pid="$copier" tool="$tool"
  kill -9 "$copier"
  copier=
  mirror_load delete="$own_servers"
done
