#!/bin/sh
# Runs the same random histories with Pulsar's client for Java on three local nodes and on Pulsar. Fails unless both give the same results.
#
#   chaos-tests/compat/pulsar/histories.sh SEED [COUNT]          # COUNT histories at the same time, from SEED on; the default is 8
#   SERVER=pulsar chaos-tests/compat/pulsar/histories.sh SEED    # only records the results of one server
#
# Needs curl, iproute2, and root for a network namespace. The results and logs are in the folder target. The variable HOLDFAST names
# another launcher.
set -eu
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
case ${1:-x}${2:-} in
  *[!0-9]*) echo "usage: $0 SEED [COUNT]" >&2; exit 2 ;;
esac

if [ -z "${SERVER:-}" ]; then
  SERVER=pulsar "$0" "$@"
  SERVER=holdfast "$0" "$@"
  if (cd "$here/target" && diff histories-on-pulsar/results.txt histories-on-holdfast/results.txt); then
    echo "passed: $(wc -l < "$work/results.txt") steps agree"
    exit 0
  fi
  echo "FAILED: < is Pulsar, > is Holdfast. A line begins with its seed. See $work"
  exit 1
fi

# An orderly stop, because Pulsar loses its latest acknowledgements in a crash.
restart_server() {
  if [ "$server" = holdfast ]; then
    "$holdfast" down --dir "$work/cluster" > /dev/null
  else
    kill "$original"
    wait "$original" || true
    processes=$client
  fi
  start_server 3
  original=${processes##* }
}

fetch java
isolate "$@"
compile java "$here/src/main/java/histories"
start_server 3
original=${processes##* }
[ "$server" = pulsar ] || ADMIN_URL=http://127.0.0.1:6680

# The program asks for a restart with the file restart, and continues when that is gone.
start_java java histories.Histories "$work" "$1" "${2:-8}" > "$work/client.log" 2>&1
client=${processes##* }
while kill -0 "$client" 2> /dev/null; do
  if [ -e "$work/restart" ]; then
    restart_server
    rm "$work/restart"
  fi
  sleep 1
done
wait "$client" || { echo "the histories have not ended on $server: see $work/client.log" >&2; exit 2; }
