#!/bin/sh
# Measures many busy partitions on the shared engine: what the nodes use, and how long the last partition accepts nothing after a kill of
# one node, and of all nodes. The load gives each partition two records a second. The result of a kill is the longest time from when a
# record was due until it was acknowledged. For comparison, it measures how long empty nodes need from their start until they have stored
# a record. Needs curl, and about 3 minutes.
#
#   bench/busy-partitions.sh [PARTITIONS]      default: 1000
#
# WARM_SECONDS is the length of the load before the first measurement. Default: 40.
. "$(dirname "$0")/lib.sh"
partitions=${1:-1000}
addresses=127.0.0.1:21400,127.0.0.1:21410,127.0.0.1:21420
export HOLDFAST_PARTITIONS_ENGINE=shared

now_ms() { echo $(($(date +%s%N) / 1000000)); }

pid_of() { cat "$cluster/node-$1/node.pid"; }

# With curl, because the start of another JVM would count as time of the nodes.
store_first_record() {
  curl -sSf -o /dev/null http://127.0.0.1:21402/v1/topics -d '{"name": "first"}'
  curl -sSf -o /dev/null http://127.0.0.1:21402/v1/topics/first/records -H 'Content-Type: text/plain' -d first
}

# under_load LABEL SECONDS COMMAND...: runs the command while a load is measured that has warmed up for so long. Sets longest_ms.
under_load() {
  label=$1
  warm=$2
  shift 2
  holdfast bench produce -a $addresses -t busy --partitions "$partitions" --rate $((2 * partitions)) --warm-up "$warm" -s 10 \
    > "$work/load.log" 2>&1 &
  load=$!
  sleep $((warm + 6))
  "$@"
  wait "$load" && ! grep -q FAILED "$work/load.log" || { cat "$work/load.log" >&2; exit 1; }
  echo "$label: $(grep '^acknowledged' "$work/load.log")"
  longest_ms=$(sed -n 's/^acknowledged.* max \([0-9]*\).*/\1/p' "$work/load.log")
}

# The kernel forgets the peak of a process that has ended.
note_peaks() {
  for node in "$@"; do awk '/VmHWM/ {print int($2 / 1024)}' "/proc/$(pid_of "$node")/status" >> "$cluster/peaks-$node"; done
}

kill_nodes() {
  note_peaks "$@"
  killed=$(for node in "$@"; do pid_of "$node"; echo; done)
  kill -KILL $killed
  # Otherwise "holdfast up" could take a node for running. A process without threads has closed its files.
  for p in $killed; do
    while [ "$(ls "/proc/$p/task" 2> /dev/null | wc -l)" -gt 1 ]; do sleep 0.02; done
  done
}

start_nodes() {
  began=$(now_ms)
  holdfast up --optimize --dir "$cluster" --port 21400 > "$work/up.log"
  echo "    ready after $(($(now_ms) - began)) ms"
}

restart_all() {
  kill_nodes 1 2 3
  start_nodes
}

holdfast --version > /dev/null # builds
rm -rf "$work/busy"
began=$(now_ms)
up busy
store_first_record
empty_ms=$(($(now_ms) - began))

under_load "no fault" "${WARM_SECONDS:-40}" show_nodes
under_load "one node killed" 8 kill_nodes 1
start_nodes
under_load "all nodes killed and started" 10 restart_all
note_peaks 1 2 3

echo "empty nodes take records after $empty_ms ms"
echo "$partitions busy partitions take records $longest_ms ms after a kill of all nodes"
awk "BEGIN {printf \"ratio: %.1f\\n\", $longest_ms / $empty_ms}"
for node in 1 2 3; do echo "peak memory of node $node: $(sort -n "$cluster/peaks-$node" | tail -1) MB"; done
