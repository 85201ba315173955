#!/bin/sh
# Compares Python's worker with pika on a quorum queue of RabbitMQ, and a subscriber in Node.js with the NATS client on nats-server. Each
# system has three nodes, and Holdfast has Ratis. All run at once and take turns. Takes about 6 minutes. Needs rabbitmq-server,
# nats-server, npm, and a Python with grpcio, protobuf and pika.
#
#   bench/client-peers.sh
#   LOADS=subscribe ROUNDS=5 bench/client-peers.sh
#
# All clients have their default settings, and messages have 100 bytes. The table has the medians of the rounds. The loads:
#   work        one worker finishes a backlog of trivial jobs, and acknowledges each
#   subscribe   one publisher sends as fast as it can to a subject without a home, and one subscriber on another node receives
#
# Variables: LOADS (work subscribe), JOBS (100000), SECONDS_EACH (5), ROUNDS (3), WARM_ROUNDS (3), PYTHON, BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=rabbitmq.sh
. "$here/rabbitmq.sh"
python=${PYTHON:-/usr/bin/python3}
loads=${LOADS:-work subscribe}
seconds=${SECONDS_EACH:-5}
results=$work/client-peers-results
rabbit_pids='' nats_pids=''
export PYTHONPATH="$root/client/python" HOLDFAST_PARTITIONS_ENGINE=ratis

# work CLIENT ADDRESSES
work() {
  "$python" "$here/clients/work.py" "$1" fill "$2" "jobs$round" "${JOBS:-100000}" >&2
  "$python" "$here/clients/work.py" "$1" work "$2" "jobs$round" "${JOBS:-100000}"
}

# subscribe CLIENT ADDRESSES
subscribe() {
  node "$here/clients/subscribe.mjs" "$1" subscribe "${2##*,}" prices "$seconds" > "$results/subscriber" &
  subscriber=$!
  until grep -qs ready "$results/subscriber"; do
    kill -0 $subscriber
    sleep 0.2
  done
  node "$here/clients/subscribe.mjs" "$1" publish "${2%%,*}" prices $((seconds + 1)) >&2
  wait $subscriber
  tail -n 1 "$results/subscriber"
  rm "$results/subscriber"
}

# measure LOAD CLIENT ADDRESSES
measure() {
  printed=$("$@")
  say "round $round, $1, $2: $printed"
  [ "$round" -lt 1 ] || echo "$printed" >> "$results/$1.$2"
}

stop() {
  down_holdfast
  stop_jetstream
  pids=$rabbit_pids
  [ -z "$pids" ] || down_rabbitmq
}

for folder in client/node chaos-tests/compat/nats/clients; do
  [ -d "$root/$folder/node_modules" ] || npm ci --prefix "$root/$folder" --no-audit --no-fund --loglevel=error >&2
done
rm -rf "$results"
mkdir -p "$results"
trap stop EXIT
trap 'exit 1' INT TERM
up_holdfast
own=$servers

echo "| load | client | messages/s | client's processor µs each |" > "$results/table"
echo "|---|---|--:|--:|" >> "$results/table"
for load in $loads; do
  case $load in
    work) up_rabbitmq; rabbit_pids=$pids peer=pika ;;
    subscribe) start_jetstream; peer=nats ;;
    *) echo "there is no load $load: choose from work and subscribe" >&2; exit 2 ;;
  esac
  for round in $(seq $((1 - ${WARM_ROUNDS:-3})) "${ROUNDS:-3}"); do
    measure "$load" holdfast "$own"
    measure "$load" $peer "$servers"
  done
  for client in holdfast $peer; do
    printf '| %s | %s | %.0f | %.1f |\n' "$load" "$client" "$(column_median "$load.$client" 1)" "$(column_median "$load.$client" 2)" >> "$results/table"
  done
done
cat "$results/table"
