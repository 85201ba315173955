#!/bin/sh
# Runs seeded random histories on Holdfast and on RocketMQ, and fails unless both give the same results.
#
#   chaos-tests/compat/rocketmq/histories.sh 1        # the history of seed 1
#   chaos-tests/compat/rocketmq/histories.sh 1 8      # those of the seeds 1 to 8, at the same time
#
# Each line of a difference begins with its seed and step. A run takes about five minutes.
# Needs iproute2, and root for a network namespace. The logs are in the folder target. The variable HOLDFAST names another launcher, and
# NODES another number of nodes than 1. With SERVER=holdfast or SERVER=rocketmq, the script only writes the results of that server.
set -eu
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
[ $# -eq 1 ] || [ $# -eq 2 ] || { echo "usage: $0 SEED [COUNT]" >&2; exit 2; }

if [ -z "${SERVER:-}" ]; then
  SERVER=rocketmq "$0" "$@"
  SERVER=holdfast "$0" "$@"
  if diff "$here/target/histories-on-rocketmq/results.txt" "$work/results.txt"; then
    echo "passed: $(wc -l < "$work/results.txt") results agree"
    exit 0
  fi
  echo "FAILED: < is RocketMQ, and > is Holdfast. Repeat it with: $0 $*"
  exit 1
fi

fetch client-5
isolate "$@"
compile client-5 "$here/src/main/java/histories"
start_server 1
servers=$processes
start_java client-5 histories.Histories "$1" "${2:-1}" "$work" > "$work/histories.log" 2>&1
program=$!

# The program creates the file restart, and continues when it is gone.
while kill -0 "$program" 2> /dev/null; do
  if [ -e "$work/restart" ]; then
    if [ "$server" = holdfast ]; then
      "$holdfast" down --dir "$work/cluster" > /dev/null
    else
      # The broker stops first, because it takes leave of the name server.
      for process in "${servers##* }" ${servers% *}; do
        kill "$process"
        wait "$process" || true
      done
    fi
    processes=
    trap 'kill -KILL "$program" 2> /dev/null || true; stop' EXIT
    start_server 1
    servers=$processes
    rm "$work/restart"
  fi
  sleep 1
done
wait "$program" || { echo "FAILED on $server: see $work/histories.log" >&2; exit 1; }
