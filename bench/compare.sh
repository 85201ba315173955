#!/bin/sh
# Compares Holdfast with Kafka, which comes from Maven Central. Starts three nodes of each system on this machine, and runs the same
# loads on them in turn. Writes compare.md and compare.svg to bench/target. Takes about 70 minutes, and 30 GB of free disk.
#
#   bench/compare.sh
#   SYSTEMS="shared kafka" CLIENTS=kafka WORKLOADS="write16 rate16" bench/compare.sh
#   SYSTEMS=ratis FIRST_SECONDS=0 AGES=60 WORKLOADS= ROUNDS=0 bench/compare.sh      only the first minute of a new cluster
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
# Each cluster gets write16 from Kafka's client for FIRST_SECONDS (60; 0 for none). It then gets rate16 in steps of 10 s, which is
# measured whenever the cluster has had one of the AGES (90 360) in seconds of load: cold and warm. Each of the WORKLOADS then runs
# for WARM_SECONDS (30) to warm it up. AGES and WORKLOADS may be empty. A load is measured for SECONDS_EACH (10) in each of ROUNDS (3).
#
# Each round of a workload has a new topic. The load begins when each partition has acknowledged one record, and the time until then is
# reported apart. With STEADY_SECONDS, all clusters finally get rate16 at the same time, and the script prints each pause.
#
# Other variables: OUT (a folder), BENCH_WORK (folder for all data), NODE_JAVA_OPTIONS (for Holdfast's nodes).
. "$(dirname "$0")/lib.sh"
systems=${SYSTEMS:-ratis shared kafka flushing}
clients=${CLIENTS:-kafka holdfast}
workloads=${WORKLOADS-write1 write16 large16 rate16 read rate256}
rounds=${ROUNDS:-3}
seconds=${SECONDS_EACH:-10}
warm=${WARM_SECONDS:-30}
first=${FIRST_SECONDS:-60}
ages=${AGES-90 360}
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
case $systems in *kafka* | *flushing*) fetch_jars kafka ;; esac
set --
for next in $(echo "$systems" | sed s/flushing/kafka/ | tr ' ' '\n' | sort -ru); do
  started="$started $next"
  start_system "$next"
  # With batch=1, the load changes the partition after each record. The client keeps its own batch size.
  [ "$first" = 0 ] || load first load=produce topic=first partitions=16 batch=1 warm=0 seconds="$first" delete=true
  set -- "$@" "$next.pids=$pids" "$next.kafka=$servers" "$next.holdfast=$own_servers"
done
"$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.Comparison "$@" systems="$systems" clients="$clients" \
  workloads="$workloads" rounds="$rounds" seconds="$seconds" warm="$warm" first="$first" ages="$ages" results="$results" \
  2> "$work/compare.log" ||
  { tail -n 30 "$work/compare.log" >&2; exit 1; }
if [ "${STEADY_SECONDS:-0}" != 0 ]; then
  "$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.SteadyLoad "$@" systems="${started# }" warm="$warm" \
    seconds="$STEADY_SECONDS" 2> "$work/compare.log" || { tail -n 30 "$work/compare.log" >&2; exit 1; }
fi
"$java" -cp "$classpath" io.holdfast.bench.peer.ComparisonTable "$results" "$out" \
  "SYSTEMS=\"$systems\" CLIENTS=\"$clients\" WORKLOADS=\"$workloads\" ROUNDS=$rounds SECONDS_EACH=$seconds FIRST_SECONDS=$first AGES=\"$ages\" WARM_SECONDS=$warm bench/compare.sh"
say "wrote compare.md and compare.svg to $out"
