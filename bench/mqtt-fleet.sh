#!/bin/sh
# Many MQTT clients on three nodes with their default memory, and the kill of a node. Takes about 3 minutes.
#
#   bench/mqtt-fleet.sh [SESSIONS [CLIENTS]]    # 100000 and 10000; needs more than CLIENTS open files (ulimit -Hn)
#
# Each device stores a session with a subscription of its own at QoS 1. Then CLIENTS of them connect at once, and each gets a message.
# The first node is killed. Its clients connect to another one after up to 1 s, and each gets a new message. The script fails if that
# takes more than 10 s, or if a session, a message or a connection to another node is lost.
# Last, 1,000 absent devices come back for a message that has waited.
# shellcheck disable=SC2034 # lib.sh reads the variables
. "$(dirname "$0")/lib.sh"
nodes=3
fleet=

build
mkdir -p "$work"
trap '[ -z "$fleet" ] || kill "$fleet" 2> /dev/null || true; down_holdfast' EXIT
trap 'exit 1' INT TERM
start_gateway '' 1883
rm -f "$work/fleet.log"
"$java" -Xmx1g -cp "$classpath" io.holdfast.bench.peer.MqttFleet servers="$servers" victim="${pids%%,*}" \
  sessions="${1:-100000}" clients="${2:-10000}" > "$work/fleet.log" 2>&1 &
fleet=$!
until grep -qs '^finished' "$work/fleet.log"; do
  kill -0 "$fleet" 2> /dev/null || { fleet=; cat "$work/fleet.log" >&2; exit 1; }
  sleep 1
done
grep -E '^(\||failed|repeated)' "$work/fleet.log"
printf '\n%s\n' "The two nodes that now have all clients:"
pids=$(echo "${pids#*,}" | tr , ' ')
show_memory
! grep -q '^failed' "$work/fleet.log"
