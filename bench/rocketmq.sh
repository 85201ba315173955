#!/bin/sh
# Measures sends with RocketMQ's Java client and its default settings. RocketMQ and three nodes of each engine take turns.
# Takes about 15 minutes, and 15 GB of free disk. Needs root: RocketMQ listens on all interfaces, so it gets a network namespace.
#
#   bench/rocketmq.sh
#   ENGINES=ratis LOADS=32x1 bench/rocketmq.sh
#
# RocketMQ has a master and two slaves with SYNC_FLUSH. It acknowledges when the master has flushed a message and one slave has
# received it. Holdfast acknowledges when two of three nodes have flushed it.
#
# The load 4x100 is 4 threads of one producer, which send batches of 100 messages and wait for each answer. Messages have 1,000 bytes,
# and the topic has 4 queues. The script fails if the queues have fewer messages than were acknowledged.
#
# Variables: LOADS (32x1 1x1 4x100), WARM_SECONDS (180) of the first load on each system, LATER_WARM_SECONDS (10) of each other load,
# SECONDS_EACH (3), ROUNDS (3), BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
rocketmq=$work/rocketmq
name_server=127.0.0.1:9876
engines=${ENGINES:-ratis shared}
rocketmq_pids=''

if [ "${1:-}" != isolated ]; then
  mkdir -p "$work"
  build
  fetch_jars rocketmq
  exec unshare --net env BENCH_CLASSPATH="$classpath" "$0" isolated
fi

# start_server NAME CLASS ARGUMENT...
start_server() {
  folder=$rocketmq/data/$1
  shift
  mkdir -p "$folder"
  "$java" -Xms1g -Xmx1g -XX:+UseG1GC --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED \
    --add-opens=java.base/jdk.internal.ref=ALL-UNNAMED -Duser.home="$folder" -Drocketmq.home.dir="$folder" \
    -cp "$rocketmq/lib/*" "$@" > "$folder.log" 2>&1 &
  rocketmq_pids=${rocketmq_pids:+$rocketmq_pids,}$!
  until grep -qs 'boot success' "$folder.log"; do
    kill -0 $! 2> /dev/null || { tail -n 40 "$folder.log" >&2; exit 1; }
    sleep 0.2
  done
}

# start_broker ID ROLE
start_broker() {
  cat > "$rocketmq/data/$1.properties" <<C
namesrvAddr=$name_server
brokerName=broker-a
brokerId=$1
brokerRole=$2
brokerIP1=127.0.0.1
brokerIP2=127.0.0.1
listenPort=$((10911 + 10 * $1))
flushDiskType=SYNC_FLUSH
totalReplicas=3
inSyncReplicas=2
# Its flush takes processor time from all systems, even without a message.
timerWheelEnable=false
C
  start_server "broker-$1" org.apache.rocketmq.broker.BrokerStartup -c "$rocketmq/data/$1.properties"
}

stop_all() {
  for pid in $(echo "$rocketmq_pids" | tr , ' '); do kill -9 "$pid" 2> /dev/null || true; done
  for engine in $engines; do down_nodes "$engine"; done
  rm -rf "$rocketmq"/data/*/store
}

ip link set lo up
rm -rf "$rocketmq/data"
trap stop_all EXIT
trap 'exit 1' INT TERM
say "starting RocketMQ"
start_server names org.apache.rocketmq.namesrv.NamesrvStartup
start_broker 0 SYNC_MASTER
start_broker 1 SLAVE
start_broker 2 SLAVE
all_pids=$rocketmq_pids clusters=rocketmq@$name_server nodes=3
start_engines 9876
say "sending"
"$java" -Xmx1g -XX:+UseParallelGC -Duser.home="$rocketmq/data" -cp "$BENCH_CLASSPATH" io.holdfast.bench.peer.RocketMqLoad \
  clusters="$clusters" pids="$all_pids" loads="${LOADS:-32x1 1x1 4x100}" warm="${WARM_SECONDS:-180}" \
  later-warm="${LATER_WARM_SECONDS:-10}" seconds="${SECONDS_EACH:-3}" rounds="${ROUNDS:-3}"
