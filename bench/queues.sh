#!/bin/sh
# Compares queue groups with RabbitMQ's quorum queues. Runs the same loads on three nodes of each system, on this machine:
# publish with confirmation, lease, acknowledge each record. Both systems flush to disk on a majority before they confirm.
#
#   bench/queues.sh                 one round, about 14 minutes; writes bench/target/queues.md
#
# A second table compares QueueWorker's own window with fixed ones, on a backlog of MESSAGES (2000000) of 128 bytes.
#
# Servers and clients are warm: each load runs for CLIENT_WARM_SECONDS before it is measured.
#
# Needs rabbitmq-server on the PATH (Debian: apt-get install rabbitmq-server). RabbitMQ puts its nodes under
# BENCH_WORK/rabbitmq and listens on loopback.
#
# Other variables: ROUNDS (1), SECONDS_EACH (15), WARM_SECONDS (180; whole minutes), CLIENT_WARM_SECONDS (20), OUT, SYSTEMS.
. "$(dirname "$0")/lib.sh"
. "$here/rabbitmq.sh"
rounds=${ROUNDS:-1}
seconds=${SECONDS_EACH:-15}
warm=${WARM_SECONDS:-180}
client_warm=${CLIENT_WARM_SECONDS:-20}
out=${OUT:-$here/target/queues.md}
results=$work/queue-results
system=none

cleanup() { [ "$system" = none ] || "down_$system"; }
trap cleanup EXIT
trap 'exit 1' INT TERM

build
mkdir -p "$results"
: > "$work/workers.md"
for round in $(seq "$rounds"); do
  for system in ${SYSTEMS:-holdfast rabbitmq}; do
    "up_$system"
    for piece in $(seq $((warm / 60))); do
      load warm load=queue topic=warm$piece partitions=16 window=4194304 warm=0 seconds=60
    done
    load one load=queue topic=one-$round window=1048576 warm="$client_warm"
    load sixteen load=queue topic=sixteen-$round partitions=16 window=4194304 warm="$client_warm"
    load latency load=queue topic=latency-$round rate=1000 warm="$client_warm"
    if [ "$system" != rabbitmq ] && [ "$round" = 1 ]; then
      printf '\n%s:\n\n' "$system" >> "$work/workers.md"
      "$java" -Xmx1g -cp "$classpath" io.holdfast.bench.peer.PubSubLoad step=worker servers="${servers%%,*}" pids="$(pid_list)" \
        partitions=3 size=128 messages="${MESSAGES:-2000000}" warm="$client_warm" rounds=3 seconds=5 >> "$work/workers.md"
    fi
    "down_$system"
    system=none
  done
done
"$java" -cp "$classpath" io.holdfast.bench.peer.QueueTable "$results" "$rounds" \
  "ROUNDS=$rounds SECONDS_EACH=$seconds WARM_SECONDS=$warm CLIENT_WARM_SECONDS=$client_warm bench/queues.sh" > "$out"
cat "$work/workers.md" >> "$out"
cat "$out"
