#!/bin/sh
# Runs the tests of Pulsar's client for Python on a new local node, or on Pulsar. Fails if a test fails.
#
#   git clone --branch v3.10.0 https://github.com/apache/pulsar-client-python SOURCE
#   chaos-tests/compat/pulsar/suite.sh SOURCE                            # the tests that suite.txt lists as passing
#   chaos-tests/compat/pulsar/suite.sh SOURCE pulsar_test.PulsarTest.test_seek
#   SERVER=pulsar chaos-tests/compat/pulsar/suite.sh SOURCE
#
# Needs what programs.sh needs, with its variable PULSAR_PYTHON. The logs are in the folder target.
set -eu
unset CDPATH # with it, cd prints its folder
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
tests=$(cd "${1:?the folder of pulsar-client-python}/tests" && pwd)
isolate "$@"
shift
# shellcheck disable=SC2046 # a word for each test
[ $# -gt 0 ] || set -- $(grep -E '^[^# ]+$' "$here/suite.txt")
export HOLDFAST_LISTEN_PULSAR_HTTP_PORT=8080 NODES=1 # the tests name this port
start_server 1
admin PUT namespaces/public/default-2
cd "$work"
cp -R "$tests/../examples" . # two tests read a schema there
export PYTHONPATH="$tests"
run_python "$here/suite.py" "$@"
