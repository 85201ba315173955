#!/bin/sh
# Measures the tier on three nodes with heaps of 512 MiB, and MinIO on the same machine: a new node, cold readers, and the latency of
# writes. Needs minio on the path, and room for the history and for six times the local part. Takes about 12 minutes.
#
#   bench/tier.sh
#
# Variables: HISTORY_MIB (20480), LOCAL_MIB (1024), WARM_UPS (1), ROUNDS (3), BENCH_WORK, HOLDFAST_PARTITIONS_ENGINE. STORE_DIR names a
# folder for MinIO on another disk than that of the nodes. MEASURE=writes compares only the writes with and without the tier.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"

build
objects=${STORE_DIR:-$work}/minio
rm -rf "$objects"
mkdir -p "$work" "$objects/data/bench"
export AWS_ACCESS_KEY_ID=bench AWS_SECRET_ACCESS_KEY=made-up-secret AWS_REGION=us-east-1
export NODE_JAVA_OPTIONS=-Xmx512m
MINIO_ROOT_USER=$AWS_ACCESS_KEY_ID MINIO_ROOT_PASSWORD=$AWS_SECRET_ACCESS_KEY MINIO_BROWSER=off MINIO_UPDATE=off \
  minio server --quiet --address 127.0.0.1:21900 --certs-dir "$objects/certificates" "$objects/data" > "$work/minio.log" 2>&1 &
store=$!
trap 'down_nodes tier; kill "$store"; rm -rf "$objects"' EXIT
trap 'exit 1' INT TERM
up_nodes tier 21400
"$java" -Xmx2g -XX:+UseParallelGC -cp "$classpath" io.holdfast.bench.peer.TierLoad servers="$servers" launcher="$root/holdfast" \
  cluster="$work/tier" store=21900 history="${HISTORY_MIB:-20480}" local="${LOCAL_MIB:-1024}" rounds="${ROUNDS:-3}" \
  warmUps="${WARM_UPS:-1}" measure="${MEASURE:-all}"
