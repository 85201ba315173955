#!/bin/sh
# Measures rate, latency and memory with Pulsar's Java client. A standalone Pulsar and one node of each engine take turns.
# Takes about 15 minutes, and 40 GB of free disk. Needs root: Pulsar listens on all interfaces, so it gets a network namespace.
#
#   bench/pulsar.sh
#   ENGINES=ratis WARM_SECONDS=30 bench/pulsar.sh
#
# All servers flush before they acknowledge, which a standalone Pulsar does not do by default. They have the same collector and the
# same limits of memory.
#
# One producer sends messages of 1,000 bytes to a topic without partitions. One consumer of a Shared subscription acknowledges each.
# The script fails unless all arrive. Latency is measured at 1,000 messages per second, with the client's default batching.
#
# Variables: LOADS (single batches steady), WARM_SECONDS (120) of the first load on each system, LATER_WARM_SECONDS (20) of each other
# load, SECONDS_EACH (5), ROUNDS (3), BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
libraries=$root/chaos-tests/compat/pulsar
data=$work/pulsar
engines=${ENGINES:-ratis shared}
pulsar_pid=''

if [ "${1:-}" != isolated ]; then
  build
  (cd "$root" && ./mvnw -q -f "$libraries/pom.xml" -Pserver package)
  exec unshare --net env BENCH_CLASSPATH="$classpath" "$0" isolated
fi

start_pulsar() {
  cat > "$data/standalone.conf" <<C
clusterName=standalone
brokerServicePort=6650
webServicePort=8080
journalSyncData=true
# As in the standalone.conf of Pulsar's release:
allowLoopback=true
diskUsageThreshold=0.99
managedLedgerDefaultEnsembleSize=1
managedLedgerDefaultWriteQuorum=1
managedLedgerDefaultAckQuorum=1
ledgerStorageClass=org.apache.bookkeeper.bookie.storage.ldb.DbLedgerStorage
flushInterval=60000
journalMaxGroupWaitMSec=1
C
  set --
  for package in java.io java.nio java.util.zip sun.net sun.nio.ch jdk.internal.misc jdk.internal.platform; do
    set -- "$@" "--add-opens=java.base/$package=ALL-UNNAMED"
  done
  (cd "$data" && exec "$java" -Xms128m -Xmx512m -XX:MaxDirectMemorySize=2g -XX:+UseG1GC -XX:MaxGCPauseMillis=50 "$@" \
    --add-opens=java.management/sun.management=ALL-UNNAMED -Dio.netty.tryReflectionSetAccessible=true \
    -cp "$libraries/target/server/*" org.apache.pulsar.PulsarStandaloneStarter --config standalone.conf \
    --advertised-address 127.0.0.1 --no-functions-worker --no-stream-storage) > "$data.log" 2>&1 &
  pulsar_pid=$!
  for _ in $(seq 300); do
    ! curl --noproxy '*' -fs --max-time 60 -o /dev/null http://127.0.0.1:8080/admin/v2/persistent/public/default || return 0
    kill -0 "$pulsar_pid" 2> /dev/null || break
    sleep 1
  done
  say "Pulsar has not started: see $data.log"
  exit 1
}

stop_all() {
  kill -9 "$pulsar_pid" 2> /dev/null || true
  for engine in $engines; do down_nodes "$engine"; done
  rm -rf "$data"
}

ip link set lo up
rm -rf "$data"
mkdir -p "$data"
trap stop_all EXIT
trap 'exit 1' INT TERM
say "starting Pulsar"
start_pulsar
all_pids=$pulsar_pid clusters=pulsar@127.0.0.1:6650 nodes=1
start_engines 6650
say "sending"
"$java" -Xmx1g -XX:+UseParallelGC --add-opens=java.base/java.util.zip=ALL-UNNAMED -cp "$BENCH_CLASSPATH" io.holdfast.bench.peer.PulsarLoad \
  clusters="$clusters" pids="$all_pids" loads="${LOADS:-single batches steady}" warm="${WARM_SECONDS:-120}" later-warm="${LATER_WARM_SECONDS:-20}" \
  seconds="${SECONDS_EACH:-5}" rounds="${ROUNDS:-3}"
