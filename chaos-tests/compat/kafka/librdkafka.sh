#!/bin/sh
# Runs the tests of librdkafka, Kafka's client for C, on three local nodes. Fails if a test of librdkafka.txt fails.
#
#   apt-get source librdkafka                         # needs a deb-src line in the sources of apt
#   chaos-tests/compat/kafka/librdkafka.sh librdkafka-2.0.2        # all tests of the list, about 10 minutes
#   chaos-tests/compat/kafka/librdkafka.sh librdkafka-2.0.2 0012_produce_consume 0030_offset_commit
#
# Needs a C and a C++ compiler, make, and the headers of OpenSSL and zlib. The first run builds the tests, which takes minutes.
# The logs of the tests are in the folder holdfast-tests of the source.
set -eu
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../.." && pwd)
source=$(cd "${1:?the folder of librdkafka\'s source}" && pwd)
shift
[ $# -gt 0 ] || set -- $(sed 's/#.*//' "$here/librdkafka.txt")
work=$source/holdfast-tests

if [ ! -x "$source/tests/test-runner" ]; then
  (cd "$source" && ./configure --disable-gssapi --disable-lz4-ext && make -j2 libs && make -j2 -C tests test-runner)
fi

trap '"$root/holdfast" down --dir "$work/cluster" > /dev/null || true' EXIT
trap 'exit 1' INT TERM
rm -rf "$work"
mkdir -p "$work"
# The tests expect that a topic which they name is created with four partitions.
HOLDFAST_KAFKA_PARTITIONS=4 "$root/holdfast" up --dir "$work/cluster" --port 25400
cat > "$work/test.conf" <<C
bootstrap.servers=127.0.0.1:27092
broker.address.family=v4
test.timeout.multiplier=3
C

failed=0
cd "$source/tests"
for test in "$@"; do
  if TESTS=$test RDKAFKA_TEST_CONF=$work/test.conf LD_LIBRARY_PATH=../src:../src-cpp \
    timeout 300 ./test-runner -L -K -p1 > "$work/$test.log" 2>&1; then
    echo "passed $test"
  else
    echo "FAILED $test"
    failed=1
  fi
done
exit $failed
