#!/bin/sh
# Runs programs with RocketMQ's clients on three local nodes, or on RocketMQ. Fails unless they print what the folder expected has.
#
#   chaos-tests/compat/rocketmq/programs.sh                    # client-4, client-5, spring and reports
#   chaos-tests/compat/rocketmq/programs.sh spring
#   SERVER=rocketmq chaos-tests/compat/rocketmq/programs.sh
#
# An expected line that begins with the name of a server holds only for that server.
# The clients wait only 3 s for an answer, so use an idle machine.
# Needs iproute2, and root for a network namespace. The logs are in the folder target. The variable HOLDFAST names another launcher.
set -eu
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
[ $# -gt 0 ] || set -- client-4 client-5 spring reports
sources=$here/src/main/java

describe() {
  case $1 in
    client-4 | client-5) libraries=$1 main=programs.Features expected=features ;;
    reports) libraries=client-5 main=programs.Reports expected=reports ;;
    spring) libraries=spring main=starter.Shop expected=spring ;;
    *) echo "usage: $0 [client-4] [client-5] [spring] [reports]" >&2; exit 2 ;;
  esac
}

for program in "$@"; do
  describe "$program"
  fetch "$libraries"
done
isolate "$@"
for program in "$@"; do
  describe "$program"
  [ -d "$work/$libraries" ] || compile "$libraries" "$sources/programs" "$sources/${main%.*}"
done
start_server 3
for program in "$@"; do
  describe "$program"
  start_java "$libraries" "$main" "$program" "$work/$program.txt" > "$work/$program.log" 2>&1
  sleep 20 # it starts its clients meanwhile
done

failed=0
for _ in "$@"; do
  await_java || failed=1
done
for program in "$@"; do
  describe "$program"
  compare "$program" "$expected" || failed=1
done
exit $failed
