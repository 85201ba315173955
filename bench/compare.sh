#!/bin/sh
# Compares Holdfast with Kafka. Runs the same loads on three nodes of each system in turn, on this machine, and writes a table
# of medians. Kafka comes from Maven Central. By default, Kafka acknowledges before it flushes. In the rows named fsync it
# flushes first, as Holdfast always does.
#
#   bench/compare.sh                 all workloads, two rounds each, about 45 minutes
#   ROUNDS=1 WORKLOADS="w1 w3" bench/compare.sh
#   SYSTEMS="holdfast shared kafka" WORKLOADS="many16 many256 many256max many1000" bench/compare.sh
#
# Loads at full speed: w1 (1 partition, batches of 64 KB), w1b (batches of 1 MB), w2 (16 partitions), w2small (records of 100
# bytes), many256max (256 partitions), w4 (one consumer). At a fixed rate: w3 (1 partition), many16, many256, many1000.
#
# The system "shared" is Holdfast with partitions.engine: shared. In "gateway", Kafka's client uses Holdfast.
#
# FILL_CACHE_GB=18 fills the page cache with a file before each system starts, and keeps the file until the end. On a virtual
# machine, the first write to unused memory takes several times as long, which would slow down the first system. Servers and
# clients are warm: each load runs for CLIENT_WARM_SECONDS before it is measured.
#
# Needs about 50 GB of free disk. Other variables: SECONDS_EACH (15), CLIENT_WARM_SECONDS (20), WARM_SECONDS (240; whole
# minutes), OUT (bench/target/compare.md), BENCH_WORK (folder for all data).
. "$(dirname "$0")/lib.sh"
rounds=${ROUNDS:-2}
workloads=${WORKLOADS:-w1 w1b w2 w2small w3 w4}
systems=${SYSTEMS:-holdfast kafka}
seconds=${SECONDS_EACH:-15}
warm=${WARM_SECONDS:-240}
client_warm=${CLIENT_WARM_SECONDS:-20}
out=${OUT:-$here/target/compare.md}
results=$work/results
system=none

cleanup() {
  [ "$system" = none ] || "down_$system"
  rm -f "$work/cache"
}
trap cleanup EXIT
trap 'exit 1' INT TERM

up_gateway() {
  up_holdfast
  servers=$kafka_ports
  client=kafka
}

down_gateway() {
  client=
  down_holdfast
}

fill_cache() {
  [ -z "${FILL_CACHE_GB:-}" ] || dd if=/dev/zero of="$work/cache" bs=1M count=$((FILL_CACHE_GB * 1024)) 2> /dev/null
}

linger() { if [ "${client:-$system}" = kafka ]; then echo 5; else echo 0; fi; }

workload() {
  case $1 in
    w1) load w1 load=produce warm="$client_warm" delete=true topic=w1 batch=65536 linger="$(linger)" ;;
    w1b) load w1b load=produce warm="$client_warm" delete=true topic=w1b batch=1000000 linger="$(linger)" ;;
    w1fsync) load w1fsync load=produce warm="$client_warm" delete=true topic=w1fsync flush=true batch=65536 linger="$(linger)" ;;
    w2) load w2 load=produce warm="$client_warm" delete=true topic=w2 partitions=16 batch=65536 linger="$(linger)" ;;
    w2small) load w2small load=produce warm="$client_warm" delete=true topic=w2small partitions=16 size=100 batch=65536 linger="$(linger)" ;;
    w3) load w3 load=e2e topic=w3 rate=1000 warm="$client_warm" ;;
    w3fsync) load w3fsync load=e2e topic=w3fsync flush=true rate=1000 warm="$client_warm" ;;
    w4) load fill load=produce topic=w4 batch=1000000 rate=50000 linger="$(linger)"
      load w4 load=consume topic=w4 warm="$client_warm" ;;
    many16) load many16 load=produce topic=many16 partitions=16 rate=1000 warm="$client_warm" ;;
    many256) load many256 load=produce topic=many256 partitions=256 rate=5000 warm="$client_warm" ;;
    many256max) load many256max load=produce topic=many256 partitions=256 window=16000000 warm="$client_warm" linger="$(linger)" ;;
    # Ratis cannot have so many partitions open on a small machine.
    many1000) [ "$system" = holdfast ] || load many1000 load=produce topic=many1000 partitions=1000 rate=5000 warm="$client_warm" ;;
    *) echo "there is no workload $1" >&2; exit 2 ;;
  esac
}

# Writes and deletes small pieces, because the output of ten minutes would not fit on the disk.
warm_up() {
  keep=$seconds
  seconds=30
  for piece in $(seq $((warm / 60))); do
    load warm load=produce topic="warm$piece" partitions=16 batch=65536 warm=0 delete=true linger="$(linger)"
    load warm load=produce topic="warmed$piece" batch=200000 warm=0 delete=true linger="$(linger)"
  done
  seconds=$keep
}

mkdir -p "$work"
rm -rf "$results"
mkdir -p "$results"
build
fetch_kafka
round=1
while [ $round -le "$rounds" ]; do
  for next in $systems; do
    fill_cache
    "up_$next"
    system=$next
    warm_up
    for one in $workloads; do workload "$one"; done
    "down_$system"
    system=none
  done
  round=$((round + 1))
done
"$java" -cp "$classpath" io.holdfast.bench.peer.PeerTable "$results" "$out" \
  "${FILL_CACHE_GB:+FILL_CACHE_GB=$FILL_CACHE_GB }ROUNDS=$rounds SYSTEMS=\"$systems\" WORKLOADS=\"$workloads\" SECONDS_EACH=$seconds CLIENT_WARM_SECONDS=$client_warm WARM_SECONDS=$warm bench/compare.sh"
say "wrote $out"
