# Functions of the scripts in this folder. Builds Holdfast, and finds the class path of the loads.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
root=$(dirname "$here")
work=${BENCH_WORK:-$here/target/work}
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

build() {
  (cd "$root" && ./holdfast --version >/dev/null &&
    ./mvnw -q -pl bench -am test-compile dependency:build-classpath \
      -Dmdep.includeScope=test -Dmdep.outputFile="$here/target/classpath")
  classpath=$here/target/test-classes:$here/target/classes:$(cat "$here/target/classpath")
}

holdfast() { "$root/holdfast" "$@"; }

# up NAME: starts three nodes on this machine, which stop when the script ends. Sets cluster, address, pids (one per line).
up() {
  cluster=$work/$1
  address=127.0.0.1:21400
  trap 'holdfast down --dir "$cluster" > /dev/null 2>&1 || true; rm -rf "$cluster"' EXIT
  trap 'exit 1' INT TERM
  mkdir -p "$work"
  rm -rf "$cluster"
  holdfast up --dir "$cluster" --port 21400 > "$work/up.log"
  pids=$(sed -n 's/.*process \([0-9]*\),.*/\1/p' "$work/up.log")
}

# For scripts that run other systems in turn: up_SYSTEM sets pids and servers, down_SYSTEM stops the system.
up_holdfast() {
  rm -rf "$work/holdfast"
  holdfast up --dir "$work/holdfast" --port 21400 > "$work/up.log" 2>&1
  pids=$(sed -n 's/.*process \([0-9]*\),.*/\1/p' "$work/up.log" | paste -sd, -)
  servers=127.0.0.1:21400,127.0.0.1:21410,127.0.0.1:21420
}

down_holdfast() {
  holdfast down --dir "$work/holdfast" > /dev/null 2>&1 || true
  rm -rf "$work/holdfast"/node-?/data
}

# load NAME KEY=VALUE...: runs one load on the present system.
load() {
  name=$1
  shift
  say "$system $name"
  "$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.PeerLoad system="${client:-$system}" servers=$servers \
    pids="$pids" seconds="$seconds" out="$results/$name-$system-$round.json" "$@" > "$work/load.log" 2>&1 ||
    { cat "$work/load.log" >&2; exit 1; }
}

say() { echo "$(date +%H:%M:%S) $*" >&2; }

# Process ids of the cluster, in the form of --server-pid.
pid_list() { echo "$pids" | paste -sd, -; }

# Prints what each node uses.
show_nodes() {
  for p in $pids; do
    echo "    $(($(awk '/VmRSS/ {print $2}' "/proc/$p/status") / 1024)) MB, $(ls "/proc/$p/task" | wc -l) threads," \
      "$(ls "/proc/$p/fd" | wc -l) files"
  done
}
