#!/bin/sh
# Runs the tests of jnats, NATS's client for Java, on nodes of Holdfast. Fails if a test fails.
#
#   chaos-tests/compat/nats/suite.sh                                    # the tests that suite.txt lists as passing
#   chaos-tests/compat/nats/suite.sh client.impl.DrainTests             # those of a class
#   chaos-tests/compat/nats/suite.sh client.EchoTests#testWithNoEcho    # one test, even if the list has a reason for it
#   NATS_SERVER=/usr/sbin/nats-server chaos-tests/compat/nats/suite.sh  # on NATS's own server, for comparison
#
# The reasons of failures, and the logs of the nodes, are in chaos-tests/compat/nats/suite/target/suite.log.
set -eu
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../.." && pwd)
suite=$here/suite
bin=${JAVA_HOME:+$JAVA_HOME/bin/}

"$root/holdfast" chaos list > /dev/null # builds the jars of the nodes
(cd "$root" && ./mvnw -q -f "$suite/pom.xml" package)

cd "$suite/target"
path="classes:src/test/resources:lib/*:$root/target/launcher/cli/*:$root/target/launcher/chaos-tests/*"
rm -rf classes certificates tmp
mkdir tmp
# The compiler takes EmbeddedNode from the source path, because the nodes' jars do not include it.
find "$suite/src" src -name '*.java' -exec "${bin}javac" -J-XX:TieredStopAtLevel=1 -d classes -encoding UTF-8 -proc:none -nowarn -XDsuppressNotes \
  -cp "$path" -sourcepath "$root/testing/src/main/java" {} +
# With the optimizing compiler: a test must generate two RSA keys within the 5 s for which its certificate is valid.
exec "${bin}java" -Xmx1g -XX:+UseSerialGC -Dfile.encoding=UTF-8 -Djava.io.tmpdir="$PWD/tmp" \
  -Dlogback.configurationFile=holdfast-logback.xml -Dholdfast.log=WARN \
  -cp "$path" io.holdfast.natssuite.SuiteRun "$here/suite.txt" "$@" 2> suite.log
