#!/bin/sh
# Measures many busy partitions on the shared engine: what the nodes use, and how long the last partition accepts nothing after a kill of
# one node, and of all nodes. The load gives each partition two records a second. The result of a kill is the longest time from when a
# record was due until it was acknowledged.
#
#   bench/busy-partitions.sh [PARTITIONS]      default: 1000
. "$(dirname "$0")/lib.sh"
partitions=${1:-1000}
addresses=127.0.0.1:21400,127.0.0.1:21410,127.0.0.1:21420
export HOLDFAST_PARTITIONS_ENGINE=shared

# under_load LABEL SECONDS COMMAND...: runs the command while a load is measured that has warmed up for so long.
under_load() {
  label=$1
  warm=$2
  shift 2
  holdfast bench produce -a $addresses -t busy --partitions "$partitions" --rate $((2 * partitions)) --warm-up "$warm" -s 10 \
    > "$work/load.log" 2>&1 &
  load=$!
  sleep $((warm + 6))
  "$@"
  wait "$load" || { cat "$work/load.log" >&2; exit 1; }
  echo "$label: $(grep '^acknowledged' "$work/load.log")"
}

kill_nodes() { for node in "$@"; do kill -KILL "$(cat "$cluster/node-$node/node.pid")"; done; }

start_nodes() {
  began=$(date +%s%N)
  holdfast up --dir "$cluster" --port 21400 > "$work/up.log"
  echo "    ready after $((($(date +%s%N) - began) / 1000000)) ms"
}

restart_all() {
  kill_nodes 1 2 3
  start_nodes
}

up busy
under_load "no fault" 40 show_nodes
under_load "one node killed" 8 kill_nodes 1
start_nodes
under_load "all nodes killed and started" 10 restart_all
