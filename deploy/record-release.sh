#!/bin/sh
# Builds a released commit, and records what later versions must keep: its Java API, commands, settings and HTTP routes, and the
# API of its packages for Python, Node.js and Go. Run .ci/install first.
set -eu
commit=${1:?usage: deploy/record-release.sh COMMIT}
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

git archive --output="$work/source.tar" "$commit"
tar -x -f "$work/source.tar" -C "$work"
(cd "$work" && ./mvnw -q -Dlauncher="$work/jars" -pl testing,chaos-tests -am process-classes)
./mvnw -q -N dependency:copy -Dartifact=org.ow2.asm:asm:9.9.1 -DoutputDirectory="$work/asm"

released=chaos-tests/src/test/resources/released
java -cp "$work/asm/*" deploy/Signatures.java "$work/jars" .
java -cp "$work/jars/*" -Dlogback.configurationFile=holdfast-logback.xml -Dholdfast.log=ERROR \
  chaos-tests/src/test/java/io/holdfast/chaos/upgrade/Interfaces.java $released

deploy/unpack-packages.sh "$commit" "$work/packages"
/usr/bin/python3 -B client/python/list_api.py "$work/packages/client/python" > $released/python.txt
node client/node/list-api.mjs "$work/packages/client/node" > $released/node.txt
client/go/debian-go.sh run holdfast.invalid/client/internal/listapi "$work/packages/client/go" > $released/go.txt
