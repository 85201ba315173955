#!/bin/sh
# Compares the first 40 s of a new cluster with the same cluster when it is warm. The three nodes run from the unpacked archive, after
# its make-class-archive.sh. RabbitMQ's Java client sends one job at a time, as in jobs.sh. Takes about 8 minutes.
#
#   bench/cold.sh
#
# Each of the ROUNDS (3) has a new cluster. The last one then gets the load for WARM_SECONDS (120), and is measured in as many rounds of
# SECONDS_EACH (6). Other variables: ARCHIVE (a tar.gz of Holdfast; otherwise the script builds one), BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
rounds=${ROUNDS:-3}
installed=$work/installed
nodes=3

build
if [ -z "${ARCHIVE:-}" ]; then
  rm -f "$root"/deploy/target/holdfast-*.tar.gz
  (cd "$root" && ./mvnw -q -DskipTests -pl deploy -am package)
  set -- "$root"/deploy/target/holdfast-*.tar.gz
  ARCHIVE=$1
fi
rm -rf "$installed"
mkdir -p "$installed"
tar -xzf "$ARCHIVE" -C "$installed" --strip-components=1
"$installed/make-class-archive.sh"
root=$installed
trap 'down_nodes cold' EXIT
trap 'exit 1' INT TERM
for round in $(seq "$rounds"); do
  start_gateway '' 5672 cold
  "$java" -Xmx1g -XX:+UseParallelGC -cp "$classpath" io.holdfast.bench.peer.ColdLoad servers="$servers" pids="$pids" \
    warm="${WARM_SECONDS:-120}" seconds="${SECONDS_EACH:-6}" rounds=$((round == rounds ? rounds : 0))
  down_nodes cold
done
