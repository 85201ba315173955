#!/bin/sh
# Measures transactions with Kafka's Java client and its default settings. Runs the same loads on three nodes of three systems in
# turn, on this machine, and writes a table to bench/target/transactions.md. Takes about 9 minutes, and 10 GB of free disk.
#
#   bench/transactions.sh
#   SYSTEMS="shared kafka" WORKLOADS="1x1 100x16" ROUNDS=3 WARM_SECONDS=240 bench/transactions.sh
#
# Systems: shared and ratis are Holdfast with these engines. kafka acknowledges before it flushes, which is its default. All data has
# three replicas, and Kafka needs two of them in sync, also in its transaction log.
#
# The workload 100x16 is transactions of 100 records on a topic with 16 partitions. One producer commits one transaction after the
# other. Records have 100 bytes, and go to the partitions in turn: so in 1x16, each transaction writes to one partition. At the end, a
# reader with read_committed counts all records, and the script fails unless it finds as many as were committed.
#
# WARM_SECONDS (60) is the load on each system before the first measurement, shared by the workloads. Each workload then runs for
# CLIENT_WARM_SECONDS (1), and is measured for SECONDS_EACH (8). Other variables: ROUNDS (1), OUT, BENCH_WORK (folder for all data).
#
# bench/two-builds.sh measures what a topic without transactions pays.
. "$(dirname "$0")/lib.sh"
systems=${SYSTEMS:-shared ratis kafka}
workloads=${WORKLOADS:-1x1 1x16 100x1 100x16 10000x1 10000x16}
rounds=${ROUNDS:-1}
seconds=${SECONDS_EACH:-8}
warm=${WARM_SECONDS:-60}
client_warm=${CLIENT_WARM_SECONDS:-1}
out=${OUT:-$here/target/transactions.md}
results=$work/transactions-results
system=none
trap stop_system EXIT
trap 'exit 1' INT TERM

rm -rf "$results"
mkdir -p "$results" "$(dirname "$out")"
for next in $systems; do
  case $next in shared | ratis | kafka) ;; *) echo "there is no system $next: choose from shared, ratis and kafka" >&2; exit 2 ;; esac
done
build
case $systems in *kafka*) fetch_jars kafka ;; esac
for round in $(seq "$rounds"); do
  for next in $systems; do
    say "$next, round $round"
    start_system "$next"
    "$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.TransactionLoad servers="$servers" pids="$pids" \
      workloads="$workloads" warm="$warm" lead="$client_warm" seconds="$seconds" out="$results/{}-$system-$round.json" \
      > "$work/load.log" 2>&1 || { cat "$work/load.log" >&2; exit 1; }
    grep 'records committed' "$work/load.log" >&2
    stop_system
  done
done
"$java" -cp "$classpath" io.holdfast.bench.peer.TransactionTable "$results" \
  "SYSTEMS=\"$systems\" ROUNDS=$rounds SECONDS_EACH=$seconds CLIENT_WARM_SECONDS=$client_warm WARM_SECONDS=$warm bench/transactions.sh" > "$out"
cat "$out"
say "wrote $out"
