#!/bin/sh
# Compares the packages for Python and Node.js with kafka-python and kafkajs, on one cluster of three nodes with Ratis. Takes about
# 4 minutes. Needs Linux, npm, and the Python of .ci/install, or another one with the libraries of .ci/requirements.txt.
#
#   bench/clients.sh
#   PYTHON=venv/bin/python CLIENTS="holdfast-python kafka-python" bench/clients.sh
#
# Records have 100 bytes, one of 1,000 keys, and no compression. Topics have three partitions with three replicas. The loads:
#   produce   one producer sends as fast as it can. The time ends with the last acknowledgement
#   consume   the only member of a new group reads a backlog, and commits. The time begins with the first record
#   outage    the nodes are killed, and the producers go on sending
#
# Holdfast's packages have their default settings. Kafka's producers get the same guarantees, as far as they have them, and large batches.
# Python loops over records, and Node.js over batches. The clients take turns, and the table has the medians of the rounds.
#
# Variables: SECONDS_EACH (3), ROUNDS (3), WARM_ROUNDS (1), BACKLOG (1000000 records), OUTAGE_SECONDS (16), BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
python=${PYTHON:-/opt/holdfast-ci/venv/bin/python}
clients=${CLIENTS:-holdfast-python kafka-python holdfast-node kafkajs}
seconds=${SECONDS_EACH:-3}
backlog=${BACKLOG:-1000000}
outage=${OUTAGE_SECONDS:-16}
unlimited=1000000000
results=$work/clients-results
producers=
export PYTHONPATH="$root/client/python" HOLDFAST_PARTITIONS_ENGINE=ratis

# become CLIENT LOAD TOPIC SECONDS RECORDS: replaces a subshell with the load.
become() {
  case $1 in
    holdfast-python) exec "$python" "$here/clients/load.py" "$1" "$2" "$servers" "$3" "$4" "$5" ;;
    kafka-python) exec "$python" "$here/clients/load.py" "$1" "$2" "$kafka_ports" "$3" "$4" "$5" ;;
    holdfast-node) exec node "$here/clients/load.mjs" "$1" "$2" "$servers" "$3" "$4" "$5" ;;
    kafkajs) exec node "$here/clients/load.mjs" "$1" "$2" "$kafka_ports" "$3" "$4" "$5" ;;
    *) echo "there is no client $1: choose from holdfast-python, kafka-python, holdfast-node and kafkajs" >&2; exit 2 ;;
  esac
}

# measure CLIENT LOAD TOPIC RECORDS
measure() {
  printed=$(become "$1" "$2" "$3" "$seconds" "$4")
  say "round $round, $1, $2: ${printed%%.*} records/s"
  [ "$round" -lt 1 ] || echo "$printed" >> "$results/$1.$2"
}

note_memory() {
  for producer in $producers; do
    awk '/VmRSS/ { printf " %d |", $2 / 1024 }' "/proc/${producer#*:}/status" >> "$results/${producer%:*}.memory"
  done
}

signal_producers() {
  for producer in $producers; do kill "-$1" "${producer#*:}" || true; done
}

versions=$("$python" -c 'import crc32c, google.protobuf as p, grpc, kafka, platform
print(f"Python {platform.python_version()}, grpcio {grpc.__version__}, protobuf {p.__version__}, kafka-python {kafka.__version__}")')
for folder in client/node chaos-tests/compat/kafka/clients; do
  npm ci --prefix "$root/$folder" --no-audit --no-fund --loglevel=error >&2
done
rm -rf "$results"
mkdir -p "$results"
trap 'signal_producers KILL; down_holdfast' EXIT
trap 'exit 1' INT TERM
up_holdfast
for topic in written backlog; do holdfast topic create "$topic" --partitions 3 --address "$servers" >&2; done
(become holdfast-node produce backlog $unlimited "$backlog") > /dev/null

for round in $(seq $((1 - ${WARM_ROUNDS:-1})) "${ROUNDS:-3}"); do
  for client in $clients; do measure "$client" produce written $unlimited; done
  for client in $clients; do measure "$client" consume backlog "$backlog"; done
done

say "outage"
for client in $clients; do
  become "$client" outage written $unlimited $unlimited > "$results/$client.log" 2>&1 &
  producers="$producers $client:$!"
  # The load stops its own process when it has stored its first records.
  until grep -qs '^State:.T' "/proc/$!/status"; do
    kill -0 $! || { cat "$results/$client.log" >&2; exit 1; }
    sleep 0.2
  done
done
note_memory
echo "$pids" | tr , '\n' | xargs kill -KILL
signal_producers CONT
for _ in 1 2; do
  sleep $((outage / 2))
  note_memory
done

echo "$versions, Node.js $(node --version). Processor time and resident memory are those of the client."
echo
echo "| client | produce, records/s | µs each | consume, records/s | µs each | MiB before the outage | after $((outage / 2)) s | after $outage s |"
echo "|---|--:|--:|--:|--:|--:|--:|--:|"
for client in $clients; do
  printf '| %s | %.0f | %.1f | %.0f | %.1f |%s\n' "$client" "$(column_median "$client.produce" 1)" "$(column_median "$client.produce" 2)" \
    "$(column_median "$client.consume" 1)" "$(column_median "$client.consume" 2)" "$(cat "$results/$client.memory")"
done
