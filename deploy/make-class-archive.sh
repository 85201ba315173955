#!/bin/sh
# Creates class archives, with which nodes and commands start faster. The holdfast command uses them automatically. classes.jsa has
# the classes that nodes and commands load. classes.aot also has profiles of a node under load, so that a
# new node reaches its full speed sooner. The archives are valid only for the JVM and the version of Holdfast that created them, and
# others ignore them. So run this script again after an upgrade of either.
#
# Takes about three minutes, and 2 GB of memory and disk. Runs three nodes on loopback, on the ports from PORT (17400) to PORT+26.
set -eu
unset CDPATH # with it, cd prints its folder
home=$(cd "$(dirname "$0")" && pwd)
port=${PORT:-17400}
work=$(mktemp -d)
nodes=
trap '[ -z "$nodes" ] || kill -KILL $nodes 2>/dev/null || true; rm -rf "$work"' EXIT
trap 'exit 1' INT TERM

fail() {
  cat "$work"/out* >&2
  echo "make-class-archive.sh: $1" >&2
  exit 1
}

rm -f "$home/classes.jsa" "$home/classes.aot"
"$home/holdfast" --version >/dev/null # refuses a Java that is too old
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
jars=$(printf '%s:' "$home"/lib/*.jar)

# Of a node under load.
record() {
  peers="1@127.0.0.1:$((port + 3)),2@127.0.0.1:$((port + 13)),3@127.0.0.1:$((port + 23))"
  for i in 1 2 3; do
    own=$((port + 10 * (i - 1)))
    HOLDFAST_NODE_ID=$i HOLDFAST_NODE_DATA_DIR=$work/data$i HOLDFAST_NODE_HOST=127.0.0.1 HOLDFAST_LISTEN_HOST=127.0.0.1 \
      HOLDFAST_LISTEN_API_PORT=$own HOLDFAST_LISTEN_RAFT_PORT=$((own + 1)) HOLDFAST_LISTEN_HTTP_PORT=$((own + 2)) \
      HOLDFAST_LISTEN_NODE_PORT=$((own + 3)) HOLDFAST_LISTEN_KAFKA_PORT=$((own + 4)) \
      HOLDFAST_LISTEN_AMQP_PORT=$((own + 5)) HOLDFAST_LISTEN_MQTT_PORT=$((own + 6)) \
      HOLDFAST_CLUSTER_INITIAL_NODES=$peers \
      HOLDFAST_JAVA_OPTS="-Xms128m -Xmx512m $([ $i != 1 ] || echo "-XX:AOTCacheOutput=$work/classes.aot")" \
      "$home/holdfast" server --set cluster.form-after=0s >"$work/out$i" 2>&1 &
    nodes="$nodes $!"
  done
  waited=0
  until [ "$(cat "$work"/out? | grep -c 'serves on')" = 3 ]; do
    waited=$((waited + 1))
    # shellcheck disable=SC2086 # a list
    if [ "$waited" -gt 120 ] || ! kill -0 $nodes 2>/dev/null; then
      fail "the nodes did not start"
    fi
    sleep 1
  done

  run() { "$home/holdfast" "$@" -a "127.0.0.1:$port" >"$work/out" 2>&1 || fail "holdfast $* failed"; }
  loads() {
    run bench produce --topic "many-$1" --partitions 16 --replicas 3 --warm-up 2 --seconds 12
    run bench produce --topic "one-$1" --partitions 1 --replicas 3 --rate 2000 --warm-up 2 --seconds 12
    run bench queue --topic "queued-$1" --warm-up 2 --seconds 12
  }
  loads ratis
  # Without the rest, the archive is still useful.
  (run cluster engine shared --force --no-wait && loads shared) || true
  run topic create trained -p 3
  "$java" -cp "${jars%:}" io.holdfast.cli.ProtocolTraining 127.0.0.1 $((port + 4)) $((port + 5)) $((port + 6)) >"$work/out" 2>&1 ||
    cat "$work/out" >&2

  for node in $nodes; do
    kill -TERM "$node"
  done
  for node in $nodes; do
    wait "$node" || true
  done
  nodes=
  if [ ! -f "$work/classes.aot" ]; then
    fail "this JVM made no classes.aot"
  fi
  chmod 0644 "$work/classes.aot"
  mv "$work/classes.aot" "$home/classes.aot"
}

record

options=$(for group in access log command short-run; do sed -n "/^\[$group]/,/^\$/s/^-/-/p" "$home/jvm.options"; done)
# shellcheck disable=SC2086 # options are words
echo hello | "$java" $options "-XX:ArchiveClassesAtExit=$work/classes.jsa" -Dholdfast.log=OFF -cp "${jars%:}" \
  io.holdfast.cli.ClassTraining >"$work/out" 2>&1 || true
if [ ! -f "$work/classes.jsa" ]; then
  fail "this JVM made no archive; 'java -Xshare:dump' may be missing"
fi
chmod 0644 "$work/classes.jsa"
mv "$work/classes.jsa" "$home/classes.jsa"
