#!/bin/sh
# Runs the modules e2e-v4 and e2e-spring of RocketMQ's end-to-end tests on a new local node, or on RocketMQ. Fails if a test fails.
#
#   git clone https://github.com/apache/rocketmq-e2e SOURCE && git -C SOURCE checkout 7811611e
#   chaos-tests/compat/rocketmq/suite.sh SOURCE                              # the tests that suite.txt lists as passing
#   chaos-tests/compat/rocketmq/suite.sh SOURCE e2e-spring/message.OrderMessageTest#testSendOrderly
#   SERVER=rocketmq chaos-tests/compat/rocketmq/suite.sh SOURCE
#
# Needs iproute2, and root for a network namespace. The logs are in the folder target. The variable HOLDFAST names another launcher.
set -eu
unset CDPATH # with it, cd prints its folder
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
source=$(cd "${1:?the folder of rocketmq-e2e}/java" && pwd)
fetch e2e-v4 e2e-spring
isolate "$@"
shift
# shellcheck disable=SC2046 # a word for each test
[ $# -gt 0 ] || set -- $(grep -E '^e2e-[^ ]+$' "$here/suite.txt")
unset ALL_IP cluster # the suite would take them for its server
start_server 1

failed=0
for module in e2e-spring e2e-v4; do
  tests=$(printf '%s\n' "$@" | sed -n "s|^$module/||p")
  [ -n "$tests" ] || continue
  cd "$source/$module"
  compile $module src "$here/src/main/java/suite"
  cp -R src/*/resources/. "$work/$module"
  # shellcheck disable=SC2086 # a word for each test
  start_java $module suite.SuiteRun $module $tests 2> "$work/$module.log"
  await_java || failed=1
done
[ -d "$work/e2e-v4" ] || [ -d "$work/e2e-spring" ] || { echo "name tests as suite.txt does" >&2; exit 2; }
exit $failed
