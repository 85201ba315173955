#!/bin/sh
# Compares declared queues with RabbitMQ's quorum queues, by RabbitMQ's PerfTest. Runs the same loads on three nodes of each system in
# turn, on this machine, and writes a table to bench/target/amqp.md. Needs rabbitmq-server on the PATH. Takes about 15 minutes.
#
#   bench/amqp.sh
#   SYSTEMS="shared rabbitmq" QUEUES=16 bench/amqp.sh
#
# SYSTEMS: holdfast and shared are Holdfast on Ratis and on the shared engine. All systems flush on a majority before they confirm.
#
# Each of the QUEUES (1 16 200) has a producer and a consumer. Messages have 1,000 bytes, and each is confirmed and acknowledged. At full
# speed, the producers together wait for at most 4,000 confirms. The steady load has 1,000 messages per second over all queues. Its latency
# is the time from the publish until the consumer has the message.
#
# WARM_SECONDS (60) is the load on each system before the first measurement. Each load then runs for 10 s, and is measured for
# SECONDS_EACH (10). A value is the median of these seconds. Other variables: OUT, BENCH_WORK (folder for all data).
. "$(dirname "$0")/lib.sh"
. "$here/rabbitmq.sh"
systems=${SYSTEMS:-holdfast shared rabbitmq}
counts=${QUEUES:-1 16 200}
seconds=${SECONDS_EACH:-10}
warm=${WARM_SECONDS:-60}
out=${OUT:-$here/target/amqp.md}
tool=$work/perf-test
system=none

fetch_perf_test() {
  [ -z "$(find "$tool/lib" -prune -newer "$here/perf-test/pom.xml" 2> /dev/null)" ] || return 0
  rm -rf "$tool"
  (cd "$root" && ./mvnw -q -f bench/perf-test/pom.xml dependency:copy-dependencies -DoutputDirectory="$tool/lib.new")
  mv "$tool/lib.new" "$tool/lib"
}

# perf_test QUEUES SECONDS OPTION...: leaves a line for each second in $tool/seconds.csv.
# Each load has new queues, which expire before the next one, so that it finds no backlog.
perf_test() {
  queues=$1 length=$2
  shift 2
  say "$system, $queues queues $*"
  rm -f "$tool/seconds.csv"
  sleep "$rest"
  rest=$((5 + queues / 10))
  timeout $((length + 240)) "$java" -Xmx1g -cp "$tool/lib/*" com.rabbitmq.perf.PerfTest --uris "$uris" --quorum-queue \
    --queue-args x-expires=$((4000 + 100 * queues)) --queue-pattern "bench-$(date +%s)-%d" \
    --queue-pattern-from 1 --queue-pattern-to "$queues" --producers "$queues" --consumers "$queues" \
    --size 1000 --confirm $((4000 / queues)) --qos $((4000 / queues)) --time "$length" --output-file "$tool/seconds.csv" \
    --disable-connection-recovery "$@" > "$work/perf-test-$system-$queues.log" 2>&1
}

# median COLUMN DIVISOR: over the last seconds of the load.
median() {
  tail -n "$seconds" "$tool/seconds.csv" | cut -d, -f"$1" | sort -g |
    awk -v by="$2" '{ v[NR] = $1 } END { printf by == 1 ? "%.0f" : "%.1f", (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 / by }'
}

measure() {
  perf_test "$1" $((10 + seconds)) || return 1
  full="$(median 5 1) | $(median 7 1)"
  perf_test "$1" $((10 + seconds)) --rate "$(awk "BEGIN { print 1000 / $1 }")" --producer-random-start-delay 1 || return 1
  echo "| $1 | $system | $full | $(median 7 1) | $(median 9 1000) | $(median 12 1000) |"
}

for next in $systems; do
  case $next in
    holdfast | shared) ;;
    rabbitmq) command -v rabbitmq-server > /dev/null || { echo "install rabbitmq-server first" >&2; exit 2; } ;;
    *) echo "there is no system $next: choose from holdfast, shared and rabbitmq" >&2; exit 2 ;;
  esac
done
mkdir -p "$work" "$(dirname "$out")"
fetch_perf_test
trap '[ "$system" = none ] || "down_$system"' EXIT
trap 'exit 1' INT TERM
: > "$tool/rows"
for system in $systems; do
  "up_$system"
  rest=0
  [ "$system" = rabbitmq ] || servers=$amqp_ports
  uris=$(echo "$servers" | sed 's#127#amqp://127#g')
  perf_test 16 "$warm"
  for count in $counts; do
    measure "$count" >> "$tool/rows" ||
      echo "| $count | $system | failed: see perf-test-$system-$count.log | | | | |" >> "$tool/rows"
  done
  "down_$system"
done
system=none
{
  printf '# Declared queues beside quorum queues\n\n    %s\n\n' \
    "SYSTEMS=\"$systems\" QUEUES=\"$counts\" SECONDS_EACH=$seconds WARM_SECONDS=$warm bench/amqp.sh"
  echo '| queues | system | full speed: confirmed/s | received/s | steady: received/s | p50, ms | p99, ms |'
  echo '|---|---|---|---|---|---|---|'
  sort -s -n -k2,2 "$tool/rows"
} > "$out"
cat "$out"
