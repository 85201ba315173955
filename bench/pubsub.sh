#!/bin/sh
# Measures the gateway for Google Pub/Sub on three nodes, and prints tables. Needs a JDK. Takes about 10 minutes.
#
#   bench/pubsub.sh
#   PARTS="rates filter" ROUNDS=5 bench/pubsub.sh
#
# rates    Google's Java client beside Holdfast's producer and queue worker. They publish with at most 10,000 unconfirmed messages, and
#          they receive and acknowledge a backlog of MESSAGES (2000000). Google's client uses the first node. It runs with its default
#          settings, and "tuned": with batches of 1,000 messages and 20,000 outstanding ones. The worker has Google's 5 threads. It finds its
#          own window, or holds Google's 1,000 messages, or 20,000.
# key      Both clients with their defaults receive a backlog that has one ordering key.
# worker   On request: only the queue worker, with its own window and with fixed ones.
# filter   A producer and a worker at full speed, with and without a second group that consumes one record in 1,000 by a filter.
# backlog  The memory of the nodes while a slow subscriber works on each of BACKLOGS ("1000000 10000000") messages of 16 bytes.
#
# Each load runs for WARM_SECONDS (20). Then the loads of a table take turns for ROUNDS (3) of SECONDS_EACH (5); the table has the medians.
# Other variables: PARTITIONS (3), MESSAGE_BYTES (128), BENCH_WORK (folder for all data).
. "$(dirname "$0")/lib.sh"
parts=${PARTS:-rates key filter backlog}
for part in $parts; do
  case $part in
    rates | key | worker | filter | backlog) ;;
    *) echo "there is no part $part: choose from rates, key, worker, filter and backlog" >&2; exit 2 ;;
  esac
done

# step NAME [KEY=VALUE...]
step() {
  name=$1
  shift
  "$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.PubSubLoad step="$name" servers="$address" pids="$(pid_list)" \
    partitions="${PARTITIONS:-3}" size="${MESSAGE_BYTES:-128}" messages="${MESSAGES:-2000000}" \
    warm="${WARM_SECONDS:-20}" rounds="${ROUNDS:-3}" seconds="${SECONDS_EACH:-5}" "$@"
}

# The subscriber runs as long as the file exists.
backlogs() {
  for messages in ${BACKLOGS:-1000000 10000000}; do
    step backlog size=16 messages="$messages" running="$cluster/subscribed" &
    subscriber=$!
    until [ -e "$cluster/subscribed" ]; do
      kill -0 "$subscriber" 2> /dev/null || exit 1
      sleep 1
    done
    show_memory
    rm "$cluster/subscribed"
    wait "$subscriber"
  done
}

build
up pubsub
for part in $parts; do
  say "$part"
  if [ "$part" = backlog ]; then backlogs; else step "$part"; fi
done
