#!/bin/sh
# Measures a cluster of three nodes under too much load. Kafka's producers double their rate until it is twice what the cluster has stored
# at best. Then another producer writes to EXTRA more partitions, which partitions.open-max does not allow on Ratis. Needs about 3 minutes.
#
#   [EXTRA=256] [WARM_SECONDS=60] [SECONDS_EACH=10] bench/overload.sh [ratis|shared [PARTITIONS]]      default: ratis 256
. "$(dirname "$0")/lib.sh"
partitions=${2:-256}
export HOLDFAST_PARTITIONS_OPEN_MAX="$partitions"
system=none
build
mkdir -p "$work"
trap stop_system EXIT
trap 'exit 1' INT TERM
start_system "${1:-ratis}"
"$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.Overload servers="$servers" partitions="$partitions" rate=5000 \
  extra="${EXTRA:-256}" warm="${WARM_SECONDS:-60}" seconds="${SECONDS_EACH:-10}" 2> "$work/load.log"
pids=$(echo "$pids" | tr , ' ')
show_memory
