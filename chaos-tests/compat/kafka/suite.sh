#!/bin/sh
# Runs tests that Apache Kafka publishes on nodes of Holdfast. Fails if a test fails.
#
#   chaos-tests/compat/kafka/suite.sh                                                # all tests of suite.txt
#   chaos-tests/compat/kafka/suite.sh clients.consumer.PlaintextConsumerTest         # all tests of a class
#   chaos-tests/compat/kafka/suite.sh clients.producer.ProducerCompressionTest#testCompression
#   chaos-tests/compat/kafka/suite.sh $(grep ^connect chaos-tests/compat/kafka/suite.txt)  # those of Kafka Connect
#
# The first run downloads 150 MB of Kafka. The reasons of failures, and the logs of the nodes, are in chaos-tests/compat/kafka/suite/target/logs.
set -eu
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../.." && pwd)
suites=$here/suite
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
# shellcheck disable=SC2046 # a word for each test
[ $# -gt 0 ] || set -- $(grep -v '^#' "$here/suite.txt")

"$root/holdfast" chaos list > /dev/null # builds the jars of the nodes
(cd "$root" && ./mvnw -q -f "$suites/pom.xml" -Pstreams package)

rm -rf "$suites/target/logs"
mkdir -p "$suites/target/logs"
# Our classes take the place of Kafka's, so they come first.
# On two cores, each asynchronous task would get a thread of its own, which Kafka's tests can take for a leak.
exec "$java" -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.util.concurrent.ForkJoinPool.common.parallelism=4 \
  -Dholdfast.jars="$root/target/launcher/cli/*:$root/target/launcher/chaos-tests/*" -Dholdfast.logs="$suites/target/logs" \
  -cp "$suites/target/classes:$suites/target/lib/*" io.holdfast.suites.SuiteRun "$@" 2> "$suites/target/logs/failures.log"
