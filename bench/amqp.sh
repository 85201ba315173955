#!/bin/sh
# Compares declared queues with RabbitMQ's quorum queues, by RabbitMQ's PerfTest. Runs the same loads on three nodes of each system in
# turn, on this machine, and writes a table to bench/target/amqp.md. Needs rabbitmq-server on the PATH. Takes about 30 minutes.
#
#   bench/amqp.sh
#   SYSTEMS="shared rabbitmq" QUEUES=16 bench/amqp.sh
#   QUEUES="16 1:steady" ROUNDS=1 bench/amqp.sh
#
# SYSTEMS: holdfast and shared are Holdfast on Ratis and on the shared engine. All systems flush on a majority before they confirm.
#
# Each of the QUEUES (1 16 200) has a producer and a consumer. Messages have 1,000 bytes, and each is confirmed and acknowledged. At full
# speed, the producers together wait for at most 4,000 confirms. The steady load has 1,000 messages per second over all queues. Its latency
# is the time from the publish until the consumer has the message. 16:full or 16:steady runs only that load.
#
# Each system first runs at full speed for WARM_SECONDS (60), and under the steady load for STEADY_WARM_SECONDS (90): Java optimizes
# the code for small batches only then. In each of ROUNDS (3), a load gets new queues and
# a new client, runs for CLIENT_WARM_SECONDS (10; at least 4), and is measured for SECONDS_EACH (10). A round gives the median of its seconds.
# The table has the median of the rounds, and their range. Other variables: OUT, BENCH_WORK (folder for all data).
. "$(dirname "$0")/lib.sh"
. "$here/rabbitmq.sh"
systems=${SYSTEMS:-holdfast shared rabbitmq}
counts=${QUEUES:-1 16 200}
seconds=${SECONDS_EACH:-10}
rounds=${ROUNDS:-3}
client_warm=${CLIENT_WARM_SECONDS:-10}
warm=${WARM_SECONDS:-60}
steady_warm=${STEADY_WARM_SECONDS:-90}
out=${OUT:-$here/target/amqp.md}
tool=$work/perf-test
results=$work/amqp-results
system=none

# perf_test QUEUES SECONDS OPTION...: leaves a line for each second in $tool/seconds.csv.
# Each load has new queues, which expire before the next one is measured, so that it finds no backlog.
perf_test() {
  queues=$1 length=$2
  shift 2
  say "$system, $queues queues $*"
  rm -f "$tool/seconds.csv"
  sleep "$rest"
  rest=$((queues / 10))
  timeout $((length + 240)) "$java" -Xmx1g -cp "$tool/lib/*" com.rabbitmq.perf.PerfTest --uris "$uris" --quorum-queue \
    --queue-args x-expires=$((4000 + 100 * queues)) --queue-pattern "bench-$(date +%s)-%d" \
    --queue-pattern-from 1 --queue-pattern-to "$queues" --producers "$queues" --consumers "$queues" \
    --size 1000 --confirm $((4000 / queues)) --qos $((4000 / queues)) --time "$length" --output-file "$tool/seconds.csv" \
    --disable-connection-recovery "$@" > "$work/perf-test-$system-$queues.log" 2>&1
}

# median DIVISOR: of the numbers on standard input, followed by their range if they differ.
median() {
  sort -g | awk -v by="$1" '{ v[NR] = $1 / by } END {
    f = by == 1 ? "%.0f" : "%.1f"
    if (NR) printf f, (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2
    if (v[1] != v[NR]) printf " [" f " to " f "]", v[1], v[NR]
    print ""
  }'
}

# measure QUEUES LOAD OPTION...: one round. Adds a line to a file for each of PerfTest's columns: confirmed, received, p50 and p99.
measure() {
  number=$1 values=$results/$system-$1-$2
  shift 2
  if perf_test "$number" $((client_warm + seconds)) "$@" && [ "$(wc -l < "$tool/seconds.csv")" -gt "$seconds" ]; then
    for column in 5 7 9 12; do
      tail -n "$seconds" "$tool/seconds.csv" | cut -d, -f$column | median 1 >> "$values.$column"
    done
  else
    cp "$work/perf-test-$system-$number.log" "$values.log"
  fi
}

# cell QUEUES LOAD COLUMN DIVISOR
cell() {
  values=$results/$system-$1-$2
  if [ -f "$values.log" ]; then
    echo "failed: see $values.log"
  elif [ -f "$values.$3" ]; then
    median "$4" < "$values.$3"
  fi
}

for next in $systems; do
  case $next in
    holdfast | shared) ;;
    rabbitmq) command -v rabbitmq-server > /dev/null || { echo "install rabbitmq-server first" >&2; exit 2; } ;;
    *) echo "there is no system $next: choose from holdfast, shared and rabbitmq" >&2; exit 2 ;;
  esac
done
rm -rf "$results"
mkdir -p "$results" "$(dirname "$out")"
fetch_jars perf-test
trap '[ "$system" = none ] || "down_$system"' EXIT
trap 'exit 1' INT TERM
: > "$tool/rows"
for system in $systems; do
  "up_$system"
  rest=0
  [ "$system" = rabbitmq ] || servers=$amqp_ports
  uris=$(echo "$servers" | sed 's#127#amqp://127#g')
  # For PerfTest, 0 seconds mean no limit.
  [ "$warm" = 0 ] || perf_test 16 "$warm"
  [ "$steady_warm" = 0 ] || perf_test 16 "$steady_warm" --rate 62.5 --producer-random-start-delay 1
  for _ in $(seq "$rounds"); do
    for count in $counts; do
      n=${count%:*}
      [ "$count" = "$n:steady" ] || measure "$n" full
      [ "$count" = "$n:full" ] || measure "$n" steady --rate "$(awk "BEGIN { print 1000 / $n }")" --producer-random-start-delay 1
    done
  done
  for count in $counts; do
    n=${count%:*}
    echo "| $n | $system | $(cell "$n" full 5 1) | $(cell "$n" full 7 1) |" \
      "$(cell "$n" steady 7 1) | $(cell "$n" steady 9 1000) | $(cell "$n" steady 12 1000) |" >> "$tool/rows"
  done
  "down_$system"
done
system=none
{
  printf '# Declared queues beside quorum queues\n\n    %s\n\n' \
    "SYSTEMS=\"$systems\" QUEUES=\"$counts\" ROUNDS=$rounds SECONDS_EACH=$seconds CLIENT_WARM_SECONDS=$client_warm WARM_SECONDS=$warm STEADY_WARM_SECONDS=$steady_warm bench/amqp.sh"
  echo '| queues | system | full speed: confirmed/s | received/s | steady: received/s | p50, ms | p99, ms |'
  echo '|---|---|---|---|---|---|---|'
  sort -s -n -k2,2 "$tool/rows"
} > "$out"
cat "$out"
[ -z "$(find "$results" -name '*.log')" ]
