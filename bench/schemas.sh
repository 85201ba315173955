#!/bin/sh
# Fills the registry of one node with Avro schemas of 300 bytes. At each size, it restarts the node, and measures the time until the
# first lookup of the highest id, lookups of random ids over REST, and the heap after a collection. Needs a JDK.
#
#   bench/schemas.sh
#   SCHEMAS="1 1000" BENCH_WORK=/dev/shm/bench bench/schemas.sh
#
# Each registration waits for a flush, so a folder in memory shortens the run. The node is that of `holdfast dev`, whose code is warm
# after seconds. It has 4 GB of heap, so that larger counts fit too.
. "$(dirname "$0")/lib.sh"

start_node() {
  started=$(date +%s%3N)
  HOLDFAST_JAVA_OPTS=${NODE_JAVA_OPTIONS:--Xmx4g} "$root/holdfast" dev --dir "$work/schemas" --port 21400 > "$work/schemas.log" 2>&1 &
  pids=$!
}

stop_node() {
  kill "$pids" 2> /dev/null || return 0
  wait "$pids" || true
}

run_client() {
  "$java" -XX:TieredStopAtLevel=1 -cp "$classpath" io.holdfast.bench.peer.SchemaLookups url=http://127.0.0.1:22081 "$@"
}

build
mkdir -p "$work"
rm -rf "$work/schemas"
start_node
trap 'stop_node; rm -rf "$work/schemas"' EXIT
trap 'exit 1' INT TERM
echo '| schemas | lookup, median ms | p99 | start to first lookup, s | heap, MB |'
echo '|---|---|---|---|---|'
stored=0
for count in ${SCHEMAS:-1 10000 100000}; do
  run_client count="$count" from="$stored"
  stored=$count
  stop_node
  start_node
  row=$(run_client count="$count" started="$started")
  echo "$row $(show_memory | awk '/heap/ {print $1}') |"
done
