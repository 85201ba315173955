#!/bin/sh
# Measures the headline figures of docs/performance.md: Holdfast on Ratis beside each peer. Prints their tables, and writes headline.md
# and headline.svg to bench/target. Takes about an hour, and 60 GB of free disk. Needs root, and rabbitmq-server and nats-server on the PATH.
#
#   bench/headline.sh
#   PARTS="jobs pulsar" WARM_SECONDS=60 bench/headline.sh
#
# Each part starts both systems. Each system gets each load for WARM_SECONDS (120), and the two then take turns in three rounds of
# SECONDS_EACH (6). The steady load runs once, on both systems at the same time, for STEADY_SECONDS (600).
#
# PARTS: kafka, jobs, rocketmq, pulsar, jetstream and cold. They call compare.sh and the scripts of these names, which explain the loads.
# Other variables: OUT (a folder), BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
parts=${PARTS:-kafka jobs rocketmq pulsar jetstream cold}
out=${OUT:-$here/target}
steady=${STEADY_SECONDS:-600}

mkdir -p "$out"
build
export BENCH_CLASSPATH="$classpath" BENCH_FIGURES="$out/headline.tsv" ENGINES=ratis ROUNDS=3
export WARM_SECONDS="${WARM_SECONDS:-120}" SECONDS_EACH="${SECONDS_EACH:-6}"
: > "$BENCH_FIGURES"
for part in $parts; do
  say "part $part"
  case $part in
    kafka)
      SYSTEMS="ratis kafka" CLIENTS=kafka WORKLOADS="write16 read rate256" FIRST_SECONDS=0 AGES='' STEADY_SECONDS=$steady "$here/compare.sh"
      ;;
    jobs | cold) "$here/$part.sh" ;;
    rocketmq) LOADS=32x1 "$here/rocketmq.sh" ;;
    pulsar) LOADS=batches "$here/pulsar.sh" ;;
    jetstream) SYSTEMS="nats holdfast" LOADS=publish,fetch "$here/jetstream.sh" ;;
    *) echo "there is no part $part" >&2; exit 2 ;;
  esac >&2
done
"$java" -cp "$classpath" io.holdfast.bench.peer.HeadlineTable "$BENCH_FIGURES" "$out/headline.svg" > "$out/headline.md"
cat "$out/headline.md"
say "wrote headline.md and headline.svg to $out"
