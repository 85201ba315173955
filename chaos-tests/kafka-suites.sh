#!/bin/sh
# Runs tests that Apache Kafka publishes on nodes of Holdfast. Fails if a test fails.
#
#   chaos-tests/kafka-suites.sh                                                # all tests of kafka-suites.txt
#   chaos-tests/kafka-suites.sh clients.consumer.PlaintextConsumerTest         # all tests of a class
#   chaos-tests/kafka-suites.sh clients.producer.ProducerCompressionTest#testCompression
#   chaos-tests/kafka-suites.sh $(grep ^connect chaos-tests/kafka-suites.txt)  # those of Kafka Connect
#
# The first run downloads 150 MB of Kafka. The reasons of failures, and the logs of the nodes, are in chaos-tests/kafka-suites/target/logs.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$(dirname "$here")
suites=$here/kafka-suites
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
[ $# -gt 0 ] || set -- $(grep -v '^#' "$here/kafka-suites.txt")

"$root/holdfast" chaos list > /dev/null # builds the jars of the nodes
(cd "$root" && ./mvnw -q -f "$suites/pom.xml" -Pstreams package)

rm -rf "$suites/target/logs"
mkdir -p "$suites/target/logs"
# Our classes take the place of Kafka's, so they come first.
exec "$java" -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
  -Dholdfast.jars="$root/target/launcher/chaos-tests/*" -Dholdfast.logs="$suites/target/logs" \
  -cp "$suites/target/classes:$suites/target/lib/*" io.holdfast.suites.SuiteRun "$@" 2> "$suites/target/logs/failures.log"
