#!/bin/sh
# Runs the integration tests of amqp091-go, RabbitMQ's client for Go, on three local nodes. Fails if a test fails.
#
#   apt-get source golang-github-rabbitmq-amqp091-go    # needs a deb-src line in the sources of apt
#   chaos-tests/compat/amqp/suite.sh SOURCE                    # the tests that suite.txt lists as passing
#   chaos-tests/compat/amqp/suite.sh SOURCE TestIntegrationGetOk
#   AMQP_URL=amqp://127.0.0.1:5672 chaos-tests/compat/amqp/suite.sh SOURCE    # on a server that runs, such as RabbitMQ
#
# Needs Go. The logs of the tests are in the folder holdfast-tests of the source.
set -eu
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../.." && pwd)
source=$(cd "${1:?the folder of amqp091-go\'s source}" && pwd)
shift
# shellcheck disable=SC2046 # a word for each test
[ $# -gt 0 ] || set -- $(grep -E '^Test[A-Za-z0-9_]+$' "$here/suite.txt")
work=$source/holdfast-tests

rm -rf "$work"
mkdir "$work"
go test -C "$source" -c -vet=off -tags integration -o "$work/tests"

if [ -z "${AMQP_URL:-}" ]; then
  trap '"$root/holdfast" down --dir "$work/cluster" > /dev/null || true' EXIT
  trap 'exit 1' INT TERM
  address=$("$root/holdfast" up --dir "$work/cluster" --port 26400 | sed -n 's/^AMQP clients: //p')
  export AMQP_URL="amqp://guest:guest@${address:?the cluster has no port for AMQP}/"
fi

failed=0
cd "$source"
for test in "$@"; do
  if "$work/tests" -test.v -test.timeout 300s -test.run "^$test\$" > "$work/$test.log" 2>&1 &&
    grep -q "^--- PASS: $test " "$work/$test.log"; then
    echo "passed $test"
  else
    echo "FAILED $test"
    failed=1
  fi
done
exit $failed
