#!/bin/sh
# Compares Python's worker with pika on a quorum queue of RabbitMQ, and a subscriber in Node.js with the NATS client on nats-server. Each
# system has three nodes, and Holdfast has Ratis. All run at once and take turns. Takes about 6 minutes. Needs rabbitmq-server,
# nats-server, npm, and the Python of .ci/install, or another one with the libraries of .ci/requirements.txt.
#
#   bench/client-peers.sh
#   LOADS=subscribe ROUNDS=5 bench/client-peers.sh
#
# All clients have their default settings, and messages have 100 bytes. The table has the medians of the rounds. The loads:
#   work        one worker finishes a backlog of trivial jobs, and acknowledges each
#   subscribe   one publisher sends as fast as it can to a subject without a home, and one subscriber on another node receives.
#               Holdfast's subscriber also gets the messages of the NATS client, so that both subscribers have the same publisher
#
# Variables: LOADS (work subscribe), JOBS (100000), SECONDS_EACH (5), ROUNDS (3), WARM_ROUNDS (3), PYTHON, BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=rabbitmq.sh
. "$here/rabbitmq.sh"
python=${PYTHON:-/opt/holdfast-ci/venv/bin/python}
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

# subscribe CLIENT ADDRESSES [PUBLISHER ITS_ADDRESSES]
subscribe() {
  node "$here/clients/subscribe.mjs" "$1" subscribe "${2##*,}" prices "$seconds" > "$results/subscriber" &
  subscriber=$!
  until grep -qs ready "$results/subscriber"; do
    kill -0 $subscriber
    sleep 0.2
  done
  first=${4:-$2}
  node "$here/clients/subscribe.mjs" "${3:-$1}" publish "${first%%,*}" prices $((seconds + 1)) > /dev/null
  wait $subscriber
  tail -n 1 "$results/subscriber"
  rm "$results/subscriber"
}

# measure ROW LOAD ARGUMENT...
measure() {
  row=$1
  shift
  printed=$("$@")
  say "round $round, $row: $printed"
  [ "$round" -lt 1 ] || echo "$printed" >> "$results/row $row"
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

for load in $loads; do
  case $load in
    work) up_rabbitmq; rabbit_pids=$pids ;;
    subscribe) start_jetstream ;;
    *) echo "there is no load $load: choose from work and subscribe" >&2; exit 2 ;;
  esac
  for round in $(seq $((1 - ${WARM_ROUNDS:-3})) "${ROUNDS:-3}"); do
    if [ "$load" = work ]; then
      measure "worker of Holdfast" work holdfast "$own"
      measure "worker of pika" work pika "$servers"
    else
      measure "subscriber and publisher of Holdfast" subscribe holdfast "$own"
      measure "subscriber of Holdfast, publisher of NATS" subscribe holdfast "$own" nats "$(nodes=1 && addresses nats:// 4222 21400)"
      measure "subscriber and publisher of NATS" subscribe nats "$servers"
    fi
  done
done

echo "| client | messages/s | its processor µs each |"
echo "|---|--:|--:|"
for file in "$results"/row*; do
  row=${file##*/}
  printf '| %s | %.0f | %.1f |\n' "${row#row }" "$(column_median "$row" 1)" "$(column_median "$row" 2)"
done
