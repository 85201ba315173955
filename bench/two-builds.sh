#!/bin/sh
# Compares the processor time that the nodes of two builds need to write and read a topic without transactions. Writes a table to
# bench/target/two-builds.md. Takes about 7 minutes after both are built, and 15 GB of free disk.
#
#   bench/two-builds.sh OTHER        OTHER is another checkout, an unpacked tar.gz, or a folder with all jars of a node
#   ENGINE=ratis CLIENT=holdfast ROUNDS=10 bench/two-builds.sh ../holdfast-before
#
# Each build runs three nodes. Both clusters get the same load at the same time, so a machine whose speed drifts affects both alike.
# Records have 1 KB and go to 16 partitions in turn, at RATE (6000) per second. One consumer then reads them at full speed.
# Both clusters get the client of this checkout: CLIENT is kafka (with its default settings) or holdfast.
#
# To see how much two equal builds differ on your machine, name this checkout as OTHER.
#
# WARM_SECONDS (120) is the load before the first round. Each load then runs for CLIENT_WARM_SECONDS (8), and is measured
# for SECONDS_EACH (15). Other variables: ROUNDS (4), ENGINE (shared), OUT, BENCH_WORK (folder for all data).
. "$(dirname "$0")/lib.sh"
other=${1:?name the other build: a checkout, or a folder of jars}
rounds=${ROUNDS:-4}
seconds=${SECONDS_EACH:-15}
rate=${RATE:-6000}
warm=${WARM_SECONDS:-120}
client_warm=${CLIENT_WARM_SECONDS:-8}
client=${CLIENT:-kafka}
engine=${ENGINE:-shared}
out=${OUT:-$here/target/two-builds.md}
results=$work/two-builds-results

# Sets other_command. A folder of jars gets the layout of the tar.gz.
find_other() {
  other_command=$other/holdfast
  [ ! -f "$other_command" ] || return 0
  ls "$other"/*holdfast-cli*.jar > /dev/null 2>&1 ||
    { echo "$other has neither the command holdfast nor the jar holdfast-cli" >&2; exit 2; }
  rm -rf "$work/other-build"
  mkdir "$work/other-build"
  ln -s "$(cd "$other" && pwd)" "$work/other-build/lib"
  other_command=$work/other-build/holdfast
  cp "$root/holdfast" "$other_command"
}

# choose BUILD: sets what the loads need to reach the cluster of this build or the other.
choose() {
  system=$1
  if [ "$system" = this ]; then command=$root/holdfast port=21400; else command=$other_command port=21500; fi
  cluster=$work/two-builds-$system
  first=$port
  [ "$client" != kafka ] || first=$((port + 1692))
  servers=127.0.0.1:$first,127.0.0.1:$((first + 10)),127.0.0.1:$((first + 20))
  pids=$(sed -n 's/.*process \([0-9]*\),.*/\1/p' "$cluster.log" 2> /dev/null | paste -sd, -)
}

stop() {
  for one in this other; do
    choose $one
    [ ! -d "$cluster" ] || "$command" down --dir "$cluster" > /dev/null 2>&1 || true
    rm -rf "$cluster"/node-?/data
  done
}

# on_both NAME KEY=VALUE...: runs one load on both clusters at the same time.
on_both() {
  (choose this && load "$@") &
  this_load=$!
  (choose other && load "$@") &
  wait $! && wait $this_load
}

# write_and_read WRITE_NAME READ_NAME WRITE_SECONDS
write_and_read() {
  batch=65536
  [ "$client" != kafka ] || batch=1 # the load changes the partition after each record, and the client keeps its own batch size
  on_both "$1" load=produce topic="round$round" partitions=16 batch=$batch rate="$rate" warm="$client_warm" seconds="$3"
  on_both "$2" load=consume topic="round$round" partitions=16 warm="$client_warm" delete=true
}

rm -rf "$results"
mkdir -p "$results" "$(dirname "$out")"
find_other
build
trap stop EXIT
trap 'exit 1' INT TERM
for one in this other; do
  choose $one
  rm -rf "$cluster"
  optimize=$("$command" up --help | grep -o -e --optimize | head -n 1) # a build without this option always optimizes
  HOLDFAST_PARTITIONS_ENGINE=$engine "$command" up ${optimize:+"$optimize"} --dir "$cluster" --port $port > "$cluster.log" 2>&1 ||
    { cat "$cluster.log" >&2; exit 1; }
done
round=0
write_and_read warm warm "$warm"
for round in $(seq "$rounds"); do
  write_and_read write read "$seconds"
done
"$java" -cp "$classpath" io.holdfast.bench.peer.BuildTable "$results" \
  "ENGINE=$engine CLIENT=$client ROUNDS=$rounds RATE=$rate SECONDS_EACH=$seconds CLIENT_WARM_SECONDS=$client_warm WARM_SECONDS=$warm bench/two-builds.sh $other" > "$out"
cat "$out"
say "wrote $out"
