#!/bin/sh
# Runs the tests of ruby-stomp, the STOMP client for Ruby, on a new local node for each version of the protocol. Fails if a test fails.
#
#   apt-get install ruby ruby-test-unit; apt-get source ruby-stomp    # needs a deb-src line in the sources of apt
#   chaos-tests/compat/stomp/suite.sh SOURCE                                 # the tests that suite.txt lists as passing
#   VERSIONS=1.2 chaos-tests/compat/stomp/suite.sh SOURCE client#test_noack
#   VERSIONS=1.2 STOMP_PORT=61613 STOMP_DOTQUEUE=1 chaos-tests/compat/stomp/suite.sh SOURCE    # on an empty RabbitMQ on this machine
#
# Some tests allow 1 s for a new queue, so use an idle machine. The logs are in the folder holdfast-tests of the source.
set -euf
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../.." && pwd)
source=$(cd "${1:?the folder of ruby-stomp\'s source}" && pwd)
shift
# shellcheck disable=SC2046 # a word for each test
[ $# -gt 0 ] || set -- $(grep -E '^[a-z0-9]+#[A-Za-z0-9_?]+$' "$here/suite.txt")
work=$source/holdfast-tests
given=${STOMP_PORT:-}

run() (
  export STOMP_HOST=127.0.0.1 STOMP_HB11LONG=1
  [ "$version" = 1.0 ] || export STOMP_TEST11p="$version"
  case $1 in
    urlogin#* | *#test_no_length | *#test_conn_1p_0200) ;; # the suite leaves them out for RabbitMQ
    *) export STOMP_RABBIT=1 ;;
  esac
  log=$work/$version-$1.log
  if timeout 120 ruby -I "$source/lib" "$source/test/test_${1%#*}.rb" --name "${1#*#}" > "$log" 2>&1 &&
    grep -q '^1 tests.* 0 failures, 0 errors' "$log"; then
    echo "passed $version $1"
  else
    echo "FAILED $version $1"
    touch "$work/failed"
  fi
)

stop() {
  [ ! -d "$work/node-$version" ] || "$root/holdfast" down --dir "$work/node-$version" > /dev/null || true
}

rm -rf "$work"
mkdir -p "$work"
trap stop EXIT
trap 'exit 1' INT TERM
for version in ${VERSIONS:-1.0 1.1 1.2}; do
  if [ -z "$given" ]; then
    port=$("$root/holdfast" up --nodes 1 --dir "$work/node-$version" --port 10400 | sed -n 's/^STOMP clients: .*://p')
    export STOMP_PORT="${port:?the node has no port for STOMP}"
  fi
  for test in "$@"; do
    case $version/$test in
      1.0/connection1p#*) ;;
      */*#test_conn_1p_0080 | */*#test_conn_1p_0090 | */*#test_conn_1p_01[034]0 | */*#test_conn_1p_0135) run "$test" & ;; # 65 s of heart-beats
      *) run "$test" ;;
    esac
  done
  wait
  stop
done
[ ! -e "$work/failed" ]
