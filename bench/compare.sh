#!/bin/sh
# Compares Holdfast with Kafka, which comes from Maven Central. Starts three nodes of each system on this machine, and runs the same
# loads on them in turn. Writes compare.md and compare.svg to bench/target. Takes about 50 minutes, and 30 GB of free disk.
#
#   bench/compare.sh
#   SYSTEMS="shared kafka" CLIENTS=kafka WORKLOADS="write16 rate16" bench/compare.sh
#
# SYSTEMS: ratis and shared are Holdfast with these engines. kafka acknowledges before it flushes, which is its default. flushing is
# the same Kafka with flush.messages=1: like Holdfast, it flushes first.
#
# CLIENTS: kafka is Kafka's Java client, holdfast is our own. Both keep their default settings.
#
# WORKLOADS: write1 and write16 write to 1 and 16 partitions at full speed; large16 does so with batches of 256 KiB. rate16 writes
# 1,000 records/s to 16 partitions, and rate256 5,000 records/s to 256. read is one consumer. On request, there are also write256,
# and rate1000 with 5,000 records/s to 1,000 partitions. Records have 1 KB. rate256:flushing or write16:kafka runs a load on only
# that kind of Kafka.
#
# Each cluster gets write16 from Kafka's client for FIRST_SECONDS (60). Each load then runs for WARM_SECONDS (30) to warm it up, and
# is measured for SECONDS_EACH (10) in each of ROUNDS (3). Other variables: OUT (a folder), BENCH_WORK (folder for all data).
. "$(dirname "$0")/lib.sh"
systems=${SYSTEMS:-ratis shared kafka flushing}
clients=${CLIENTS:-kafka holdfast}
workloads=${WORKLOADS:-write1 write16 large16 rate16 read rate256}
rounds=${ROUNDS:-3}
seconds=${SECONDS_EACH:-10}
warm=${WARM_SECONDS:-30}
first=${FIRST_SECONDS:-60}
out=${OUT:-$here/target}
results=$work/compare-results
client=kafka
round=1
started=

stop_all() { for system in $started; do stop_system; done; }
trap stop_all EXIT
trap 'exit 1' INT TERM

rm -rf "$results"
mkdir -p "$results" "$out"
build
fetch_jars kafka
set --
for next in $(echo "$systems" | sed s/flushing/kafka/ | tr ' ' '\n' | sort -ru); do
  started="$started $next"
  start_system "$next"
  # With batch=1, the load changes the partition after each record. The client keeps its own batch size.
  load first load=produce topic=first partitions=16 batch=1 warm=0 seconds="$first" delete=true
  set -- "$@" "$next.pids=$pids" "$next.kafka=$servers" "$next.holdfast=$own_servers"
done
"$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.Comparison "$@" systems="$systems" clients="$clients" \
  workloads="$workloads" rounds="$rounds" seconds="$seconds" warm="$warm" results="$results" 2> "$work/compare.log" ||
  { tail -n 30 "$work/compare.log" >&2; exit 1; }
"$java" -cp "$classpath" io.holdfast.bench.peer.ComparisonTable "$results" "$out" \
  "SYSTEMS=\"$systems\" CLIENTS=\"$clients\" WORKLOADS=\"$workloads\" ROUNDS=$rounds SECONDS_EACH=$seconds FIRST_SECONDS=$first WARM_SECONDS=$warm bench/compare.sh"
say "wrote compare.md and compare.svg to $out"
