#!/bin/sh
# Measures the time of one job from its publisher to its worker, with RabbitMQ's Java client and its default settings. Three nodes of
# RabbitMQ and three of each engine take turns. Needs rabbitmq-server on the PATH. Takes about 6 minutes.
#
#   bench/jobs.sh
#   ENGINES=ratis bench/jobs.sh
#
# A job has 1,000 bytes, and goes to a quorum queue. The next one follows when it is confirmed and has arrived. The worker acknowledges
# each. Publisher and worker use different nodes. Three queues with different leaders get equal parts of each round.
#
# Variables: WARM_SECONDS (60) for each system, SECONDS_EACH (9), ROUNDS (3), BENCH_WORK.
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=rabbitmq.sh
. "$here/rabbitmq.sh"
engines=${ENGINES:-ratis shared}
rabbit_pids=''

stop_all() {
  pids=$rabbit_pids
  down_rabbitmq
  for engine in $engines; do down_nodes "$engine"; done
}

mkdir -p "$work"
build
trap stop_all EXIT
trap 'exit 1' INT TERM
say "starting RabbitMQ"
up_rabbitmq
rabbit_pids=$pids all_pids=$pids clusters=rabbitmq@$servers nodes=3
start_engines 5672
say "sending"
"$java" -Xmx1g -XX:+UseParallelGC -cp "$classpath" io.holdfast.bench.peer.JobLoad clusters="$clusters" pids="$all_pids" \
  warm="${WARM_SECONDS:-60}" seconds="${SECONDS_EACH:-9}" rounds="${ROUNDS:-3}"
