#!/bin/sh
# Runs Mosquitto's tests of a broker on a local cluster. They send packets, and compare the bytes of each answer. Fails if a test fails.
#
#   apt-get source mosquitto                   # version 2.0.11; needs a deb-src line in the sources of apt
#   chaos-tests/compat/mqtt/suite.sh SOURCE           # the tests that suite.txt lists as passing, on the first of three nodes
#   NODES=1 chaos-tests/compat/mqtt/suite.sh SOURCE 02-subpub-qos2 07-will-takeover
#   MQTT_PORT=1883 chaos-tests/compat/mqtt/suite.sh SOURCE    # on an empty server on this machine, such as Mosquitto
#
# Needs Python 3. Some tests measure seconds, so use an idle machine. mqtt_suite.py says how the tests are adapted. Their logs are in the
# folder holdfast-tests of the source.
set -eu
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../.." && pwd)
source=$(cd "${1:?the folder of Mosquitto\'s source}" && pwd)
shift
# shellcheck disable=SC2046 # a word for each test
[ $# -gt 0 ] || set -- $(grep -E '^[0-9][a-z0-9-]+$' "$here/suite.txt")
work=$source/holdfast-tests

rm -rf "$work"
mkdir -p "$work/broker"
cp "$source"/test/*.py "$here/mqtt_suite.py" "$work"
cp "$source"/test/broker/*.py "$work/broker"
printf '\nimport mqtt_suite\nmqtt_suite.adapt(sys.modules[__name__])\n' >> "$work/mosq_test.py"

if [ -z "${MQTT_PORT:-}" ]; then
  trap '"$root/holdfast" down --dir "$work/cluster" > /dev/null || true' EXIT
  trap 'exit 1' INT TERM
  MQTT_PORT=$("$root/holdfast" up --nodes "${NODES:-3}" --dir "$work/cluster" --port 27400 | sed -n 's/^MQTT clients: [^:]*:\([0-9]*\).*/\1/p')
fi
export MQTT_PORT="${MQTT_PORT:?the cluster has no port for MQTT}"

failed=0
cd "$work/broker"
for test in "$@"; do
  # Some tests report a wrong packet only in their output.
  if timeout 180 python3 "$test.py" "$MQTT_PORT" > "$work/$test.log" 2>&1 && ! grep -q '^FAIL' "$work/$test.log"; then
    echo "passed $test"
  else
    echo "FAILED $test"
    failed=1
  fi
done
exit $failed
