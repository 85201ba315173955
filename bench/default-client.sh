#!/bin/sh
# Measures what Kafka's Java client gets with its default settings. Runs the same loads on three nodes of four systems in turn, on
# this machine, and writes a table to bench/target/default-client.md. Takes about 30 minutes, and 30 GB of free disk.
#
#   bench/default-client.sh
#   SYSTEMS="shared kafka" WORKLOADS="write16 rate16" WARM_SECONDS=60 bench/default-client.sh
#
# Systems: ratis and shared are Holdfast with these engines. kafka acknowledges before it flushes, which is its default. flushing is
# Kafka with flush.messages=1: like Holdfast, it flushes first.
#
# Workloads: write1 and write16 write to 1 and 16 partitions at full speed. rate16 writes 1,000 records/s to 16 partitions, rate256
# 5,000 records/s to 256. read is one consumer. Records have 1 KB, and go to the partitions in turn, as records with keys would.
#
# WARM_SECONDS (240) is the load on each system before the first measurement. Each workload then runs for CLIENT_WARM_SECONDS (10),
# and is measured for SECONDS_EACH (10). Other variables: OUT, BENCH_WORK (folder for all data).
. "$(dirname "$0")/lib.sh"
systems=${SYSTEMS:-ratis shared kafka flushing}
workloads=${WORKLOADS:-write1 write16 rate16 read rate256}
seconds=${SECONDS_EACH:-10}
warm=${WARM_SECONDS:-240}
client_warm=${CLIENT_WARM_SECONDS:-10}
out=${OUT:-$here/target/default-client.md}
results=$work/default-client-results
client=kafka
round=1
system=none

trap stop_system EXIT
trap 'exit 1' INT TERM

# With batch=1, the load changes the partition after each record. The client keeps its own batch size.
default_load() { load "$@" defaults=true batch=1 flush="$flush"; }

workload() {
  case $1 in
    write1) default_load "$1" load=produce topic="$1" warm="$client_warm" delete=true ;;
    write16) default_load "$1" load=produce topic="$1" warm="$client_warm" delete=true partitions=16 ;;
    rate16) default_load "$1" load=produce topic="$1" warm="$client_warm" delete=true partitions=16 rate=1000 ;;
    rate256) default_load "$1" load=produce topic="$1" warm="$client_warm" delete=true partitions=256 rate=5000 ;;
    read) default_load fill load=produce topic="$1" warm="$client_warm"
      default_load "$1" load=consume topic="$1" warm="$client_warm" delete=true ;;
    *) echo "there is no workload $1" >&2; exit 2 ;;
  esac
}

# Writes and deletes pieces of half a minute, so that the disk does not fill. They alternate between full speed and a fixed rate.
warm_up() {
  left=$warm
  rate=0
  while [ "$left" -gt 0 ]; do
    default_load warm load=produce topic="warm$left" warm=0 delete=true partitions=16 rate=$rate seconds=$((left < 30 ? left : 30))
    left=$((left - 30))
    rate=$((5000 - rate))
  done
}

rm -rf "$results"
mkdir -p "$results"
build
fetch_kafka
for next in $systems; do
  start_system "$next"
  warm_up
  for one in $workloads; do workload "$one"; done
  stop_system
done
"$java" -cp "$classpath" io.holdfast.bench.peer.PeerTable "$results" "$out" \
  "SYSTEMS=\"$systems\" WORKLOADS=\"$workloads\" SECONDS_EACH=$seconds CLIENT_WARM_SECONDS=$client_warm WARM_SECONDS=$warm bench/default-client.sh"
say "wrote $out"
