# Functions of the scripts in this folder. Builds Holdfast, and finds the class path of the loads.
set -eu
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
root=$(dirname "$here")
work=${BENCH_WORK:-$here/target/work}
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
kafka=$work/kafka

# BENCH_CLASSPATH names the classes of the loads and their libraries, if they are built already.
build() {
  classpath=${BENCH_CLASSPATH:-}
  [ -z "$classpath" ] || return 0
  (cd "$root" && ./holdfast --version >/dev/null &&
    ./mvnw -q -pl bench -am test-compile dependency:build-classpath \
      -Dmdep.includeScope=test -Dmdep.outputFile="$here/target/classpath")
  classpath=$here/target/test-classes:$here/target/classes:$(cat "$here/target/classpath")
}

holdfast() { "$root/holdfast" "$@"; }

# up_optimized OPTION...: nodes that compile as a server does. NODE_JAVA_OPTIONS adds Java options, or overrides the usual ones.
up_optimized() { env ${NODE_JAVA_OPTIONS:+"_JAVA_OPTIONS=$NODE_JAVA_OPTIONS"} "$root/holdfast" up --optimize "$@"; }

# up NAME: starts three nodes on this machine, which stop when the script ends. Sets cluster, address, pids (one per line).
up() {
  cluster=$work/$1
  address=127.0.0.1:21400
  trap 'holdfast down --dir "$cluster" > /dev/null 2>&1 || true; rm -rf "$cluster"' EXIT
  trap 'exit 1' INT TERM
  mkdir -p "$work"
  rm -rf "$cluster"
  up_optimized --dir "$cluster" --port 21400 > "$work/up.log"
  pids=$(sed -n 's/.*process \([0-9]*\),.*/\1/p' "$work/up.log")
}

# For scripts that run other systems in turn: up_SYSTEM sets pids and servers, down_SYSTEM stops the system.
# Holdfast also sets kafka_ports and amqp_ports. A cluster of each engine can run at the same time.
up_holdfast() { up_nodes holdfast 21400; }
down_holdfast() { down_nodes holdfast; }

up_shared() {
  HOLDFAST_PARTITIONS_ENGINE=shared
  export HOLDFAST_PARTITIONS_ENGINE
  up_nodes shared 21500
  unset HOLDFAST_PARTITIONS_ENGINE
}

down_shared() { down_nodes shared; }

# up_nodes FOLDER PORT
up_nodes() {
  rm -rf "${work:?}/$1"
  up_optimized --dir "$work/$1" --port "$2" > "$work/up.log" 2>&1
  pids=$(sed -n 's/.*process \([0-9]*\),.*/\1/p' "$work/up.log" | paste -sd, -)
  servers=127.0.0.1:$2,127.0.0.1:$(($2 + 10)),127.0.0.1:$(($2 + 20))
  kafka_ports=127.0.0.1:$(($2 + 1692)),127.0.0.1:$(($2 + 1702)),127.0.0.1:$(($2 + 1712))
  amqp_ports=127.0.0.1:$(($2 - 1728)),127.0.0.1:$(($2 - 1718)),127.0.0.1:$(($2 - 1708))
}

down_nodes() {
  holdfast down --dir "$work/$1" > /dev/null 2>&1 || true
  rm -rf "$work/$1"/node-?/data
}

# fetch_jars NAME: downloads the libraries of bench/NAME/pom.xml to $work/NAME/lib, unless they are there.
fetch_jars() {
  [ -z "$(find "$work/$1/lib" -prune -newer "$here/$1/pom.xml" 2> /dev/null)" ] || return 0
  rm -rf "${work:?}/$1/lib" "$work/$1/lib.new"
  (cd "$root" && ./mvnw -q -f "bench/$1/pom.xml" dependency:copy-dependencies -DoutputDirectory="$work/$1/lib.new")
  mv "$work/$1/lib.new" "$work/$1/lib"
}

up_kafka() {
  rm -rf "$kafka"/node*
  for i in 1 2 3; do
    mkdir -p "$kafka/node$i"
    cat > "$kafka/node$i/server.properties" <<C
process.roles=broker,controller
node.id=$i
controller.quorum.voters=1@127.0.0.1:21191,2@127.0.0.1:21192,3@127.0.0.1:21193
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://127.0.0.1:2109$i,CONTROLLER://127.0.0.1:2119$i
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
inter.broker.listener.name=PLAINTEXT
log.dirs=$kafka/node$i/data
min.insync.replicas=2
offsets.topic.replication.factor=3
transaction.state.log.replication.factor=3
transaction.state.log.min.isr=2
log.segment.delete.delay.ms=1000
C
  done
  id=$("$java" -cp "$kafka/lib/*" kafka.tools.StorageTool random-uuid 2> /dev/null | tail -1)
  for i in 1 2 3; do
    "$java" -cp "$kafka/lib/*" kafka.tools.StorageTool format -t "$id" -c "$kafka/node$i/server.properties" \
      > "$kafka/node$i/format.log" 2>&1
    "$java" -Xms1g -Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 \
      -cp "$kafka/lib/*" kafka.Kafka "$kafka/node$i/server.properties" > "$kafka/node$i/server.log" 2>&1 &
    echo $! > "$kafka/node$i/pid"
  done
  pids=$(cat "$kafka"/node?/pid | paste -sd, -)
  servers=127.0.0.1:21091,127.0.0.1:21092,127.0.0.1:21093
  sleep 15
}

down_kafka() {
  for i in 1 2 3; do kill "$(cat "$kafka/node$i/pid")" 2> /dev/null || true; done
  sleep 5
  for i in 1 2 3; do kill -9 "$(cat "$kafka/node$i/pid")" 2> /dev/null || true; done
  rm -rf "$kafka"/node?/data
}

# start_system ratis|shared|kafka: starts it. Sets system, pids, servers for Kafka's clients, and own_servers for Holdfast's.
start_system() {
  system=$1
  case $system in
    ratis) up_holdfast; own_servers=$servers servers=$kafka_ports ;;
    shared) up_shared; own_servers=$servers servers=$kafka_ports ;;
    kafka) up_kafka; own_servers= ;;
    *) echo "there is no system $system" >&2; exit 2 ;;
  esac
}

stop_system() {
  case $system in
    ratis) down_holdfast ;;
    shared) down_shared ;;
    kafka) down_kafka ;;
  esac
  system=none
}

# load NAME KEY=VALUE...: runs one load on the present system.
load() {
  name=$1
  shift
  say "$system $name"
  "$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.PeerLoad system="${client:-$system}" servers=$servers \
    pids="$pids" seconds="$seconds" out="$results/$name-$system-$round.json" "$@" > "$work/load-$system.log" 2>&1 ||
    { cat "$work/load-$system.log" >&2; exit 1; }
}

# column_median FILE COLUMN: of a file in $results.
column_median() {
  cut -d ' ' -f "$2" "$results/$1" | sort -n | awk '{ all[NR] = $1 } END { print (all[int((NR + 1) / 2)] + all[int(NR / 2) + 1]) / 2 }'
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

show_memory() {
  for p in $pids; do
    "${JAVA_HOME:+$JAVA_HOME/bin/}jcmd" "$p" GC.class_histogram | awk '/^Total/ {printf "    %d MB of heap after GC\n", $3 / 1048576}'
  done
  show_nodes
}

# compare_deliveries LOAD TITLE COMMAND: runs the class LOAD on each of $systems with each number of nodes in $sizes, and writes the table
# to $out. The script defines start_SYSTEM for the other system. It sets pids and servers, or fails if it has no cluster of this size.
# It may lower system_warm, the seconds of load before the first measurement.
compare_deliveries() {
  results=$work/$1-results
  system=none
  rm -rf "$results"
  mkdir -p "$results" "$(dirname "$out")"
  build
  trap stop_deliveries EXIT
  trap 'exit 1' INT TERM
  for round in $(seq "$rounds"); do
    for nodes in $sizes; do
      for next in $systems; do
        system_warm=$warm
        "start_$next" || continue
        system=$next
        say "$system on $nodes nodes, round $round"
        "$java" -Xmx1g -XX:+UseG1GC -cp "$classpath" "io.holdfast.bench.peer.$1" servers="$servers" pids="$pids" \
          warm="$system_warm" seconds="$seconds" out="$results/{}-$system-$round.json" > "$work/load.log" 2>&1 ||
          { cat "$work/load.log" >&2; exit 1; }
        stop_deliveries
      done
    done
  done
  "$java" -cp "$classpath" io.holdfast.bench.peer.DeliveryTable "$results" "$2" \
    "SYSTEMS=\"$systems\" NODES=\"$sizes\" ROUNDS=$rounds SECONDS_EACH=$seconds WARM_SECONDS=$warm $3" > "$out"
  cat "$out"
  say "wrote $out"
}

# start_gateway PREFIX USUAL_PORT [FOLDER PORT]: starts $nodes nodes. Sets pids, and servers: a protocol's addresses, each after PREFIX.
start_gateway() {
  rm -rf "${work:?}/${3:-holdfast}"
  up_optimized --dir "$work/${3:-holdfast}" --port "${4:-21400}" --nodes "$nodes" > "$work/up.log" 2>&1 ||
    { cat "$work/up.log" >&2; exit 1; }
  pids=$(sed -n 's/.*process \([0-9]*\),.*/\1/p' "$work/up.log" | paste -sd, -)
  servers=$(addresses "$1" "$2" "${4:-21400}")
}

# start_engines USUAL_PORT: starts $nodes nodes for each of $engines. Adds them to all_pids, and as ENGINE@ADDRESSES to clusters.
start_engines() {
  port=21400
  for engine in $engines; do
    say "starting $engine"
    export HOLDFAST_PARTITIONS_ENGINE="$engine"
    start_gateway '' "$1" "$engine" $port
    all_pids=$all_pids,$pids clusters="$clusters $engine@$servers" port=$((port + 100))
  done
}

# addresses PREFIX USUAL_PORT PORT
addresses() { for i in $(seq "$nodes"); do echo "${1}127.0.0.1:$(($2 + $3 - 7410 + 10 * i))"; done | paste -sd, -; }

# Starts three nodes of nats-server with JetStream. Sets pids, nats_pids and servers.
start_jetstream() {
  rm -rf "$work/jetstream"
  for i in 1 2 3; do
    nats-server --addr 127.0.0.1 --port "2122$i" --name "n$i" --jetstream --store_dir "$work/jetstream/$i" --cluster_name bench \
      --cluster "nats://127.0.0.1:2132$i" --routes nats://127.0.0.1:21321,nats://127.0.0.1:21322 > "$work/nats-$i.log" 2>&1 &
    nats_pids=${nats_pids:+$nats_pids,}$!
  done
  pids=$nats_pids
  servers=nats://127.0.0.1:21221,nats://127.0.0.1:21222,nats://127.0.0.1:21223
  sleep 5
}

stop_jetstream() {
  for pid in $(echo "$nats_pids" | tr , ' '); do kill "$pid" 2> /dev/null && wait "$pid" || true; done
  nats_pids=''
}

stop_deliveries() {
  case $system in
    none) ;;
    holdfast | shared) down_holdfast ;;
    *) echo "$pids" | tr , '\n' | xargs kill && wait ;;
  esac
  system=none
}
