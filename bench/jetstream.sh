#!/bin/sh
# Measures JetStream with jnats and its default settings: on three nodes of nats-server, and on three of Holdfast with each engine. All
# streams have three replicas and file storage. Needs nats-server on the PATH. Takes about 12 minutes.
#
#   bench/jetstream.sh
#   SYSTEMS="nats shared" LOADS=publish,fetch bench/jetstream.sh
#   NODES=1 SYSTEMS=holdfast LOADS=keys,overwrites bench/jetstream.sh
#
# Messages have 128 bytes. There is one client at each node, so the place of the leader does not matter. The loads:
#   publish     each client has up to 4,000 messages without an acknowledgement
#   fetch       the clients share a durable consumer, fetch 250 messages at a time, and acknowledge each
#   put, get    four threads for each client, one call at a time, on 10,000 keys
#   keys        writes a million keys once, and reads a sample back
#   overwrites  writes 1,000 keys ten million times in all, and reads them back
#
# The systems take turns. Variables: WARM_SECONDS (30) for each load and system, SECONDS_EACH (3), ROUNDS (3), NODES (3, of
# Holdfast), BENCH_WORK.
. "$(dirname "$0")/lib.sh"
systems=${SYSTEMS:-nats holdfast shared}
nats_pids='' all_pids='' clusters='' started=''

stop() {
  stop_jetstream
  for folder in $started; do down_nodes "$folder"; done
}

mkdir -p "$work"
build
trap stop EXIT
trap 'exit 1' INT TERM
nodes=${NODES:-3}
for system in $systems; do
  case $system in
    nats) start_jetstream ;;
    holdfast) export HOLDFAST_PARTITIONS_ENGINE=ratis && start_gateway nats:// 4222 ;;
    shared) export HOLDFAST_PARTITIONS_ENGINE=shared && start_gateway nats:// 4222 shared 21500 ;;
    *) echo "there is no system $system: choose from nats, holdfast and shared" >&2; exit 2 ;;
  esac
  [ "$system" = nats ] || started="$started $system"
  all_pids=${all_pids:+$all_pids,}$pids
  clusters=${clusters:+$clusters }$system@$servers
done
"$java" -Xmx1g -XX:+UseParallelGC -cp "$classpath" io.holdfast.bench.peer.JetStreamLoad clusters="$clusters" pids="$all_pids" \
  loads="${LOADS:-publish,fetch,put,get}" warm="${WARM_SECONDS:-30}" seconds="${SECONDS_EACH:-3}" rounds="${ROUNDS:-3}"
