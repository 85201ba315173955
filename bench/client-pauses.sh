#!/bin/sh
# Kills one of three nodes with SIGKILL, and measures the longest pause of real clients with their default settings: jnats, nats.js,
# ActiveMQ's client and Qpid JMS with Spring, and nsqjs. The clients of JetStream also run on three nodes of nats-server. Needs npm,
# and nats-server 2.10 or later on the PATH. Takes about 2 minutes for each system and round.
#
#   bench/client-pauses.sh
#   SYSTEMS=shared ROUNDS=1 bench/client-pauses.sh
#
# All clients run at once, one of each kind on each node. Each sender waits for its acknowledgement, and then for 500 ms. The clients of
# JetStream share the stream of one bucket, and its leader is killed. A pause is the time between two acknowledgements of a sender, or
# between two messages of a receiver. A round goes on until the acknowledged messages have arrived, and fails if that takes 2 minutes.
#
# Variables: SYSTEMS (nats ratis shared), ROUNDS (3), WARM_SECONDS (10), SECONDS_EACH (20) after the kill, BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
nodes=3
# It must be low, because the port of OpenWire is 54,216 above it.
port=10300
nats_pids=''

stop() {
  stop_jetstream
  down_nodes pauses
}

measure() {
  "$java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$classpath" io.holdfast.bench.peer.ClientPauses script="$here/clients/pauses.mjs" \
    pids="$pids" nats="$servers" warm="${WARM_SECONDS:-10}" seconds="${SECONDS_EACH:-20}" "$@" 2> "$work/load.log" ||
    { cat "$work/load.log" >&2; exit 1; }
}

mkdir -p "$work"
build
for protocol in nats nsq; do
  (cd "$root/chaos-tests/compat/$protocol/clients" && npm ci --prefer-offline --no-audit --no-fund --loglevel=error >&2)
done
trap stop EXIT
trap 'exit 1' INT TERM
for round in $(seq "${ROUNDS:-3}"); do
  for system in ${SYSTEMS:-nats ratis shared}; do
    printf '\n%s, round %s\n' "$system" "$round"
    case $system in
      nats)
        start_jetstream
        measure
        ;;
      ratis | shared)
        export HOLDFAST_PARTITIONS_ENGINE="$system"
        start_gateway nats:// 4222 pauses $port
        measure openwire="$(addresses tcp:// 61616 $port)" amqp="$(addresses amqp:// 5672 $port)" nsq="$(addresses '' 4150 $port)"
        ;;
      *) echo "there is no system $system: choose from nats, ratis and shared" >&2; exit 2 ;;
    esac
    stop
  done
done
