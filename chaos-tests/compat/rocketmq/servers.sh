# shellcheck shell=sh
# What programs.sh and suite.sh share: libraries, a network namespace, and a server on port 9876 in it.
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../../.." && pwd)
holdfast=${HOLDFAST:-$root/holdfast}
server=${SERVER:-holdfast}
work=$here/target/$(basename "$0" .sh)-on-$server
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
processes=

# fetch PROFILE...: puts the libraries of each profile of pom.xml into target/PROFILE.
fetch() {
  for profile in "$@"; do
    if ! cmp -s "$here/pom.xml" "$here/target/$profile/pom.xml"; then
      rm -rf "$here/target/$profile"
      (cd "$root" && ./mvnw -q -f "$here/pom.xml" "-P$profile" "-Dlibraries=$profile" package)
      cp "$here/pom.xml" "$here/target/$profile"
    fi
  done
}

# isolate ARGUMENT...: starts the script again in a namespace that has only loopback. RocketMQ listens on every interface.
isolate() {
  if [ "${ISOLATED_PROCESS:-}" != $$ ]; then
    case $server in
      holdfast) "$holdfast" --version ;; # the launcher may have to build, which needs the network
      rocketmq) fetch server ;;
      *) echo "SERVER must be holdfast or rocketmq" >&2; exit 2 ;;
    esac
    exec env ISOLATED_PROCESS=$$ unshare --net "$0" "$@"
  fi
  ip link set lo up
  ip address add 127.0.0.2/8 dev lo # the clients need an address other than 127.0.0.1
  export NAMESRV_ADDR=127.0.0.1:9876
  rm -rf "$work"
  mkdir -p "$work"
  trap stop EXIT
  trap 'exit 1' INT TERM
}

# compile PROFILE FOLDER...
compile() {
  profile=$1
  shift
  find "$@" -name '*.java' -exec "${bin}javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -encoding UTF-8 -nowarn -XDsuppressNotes \
    -d "$work/$profile" -cp "$here/target/$profile/*" {} +
}

# start_java PROFILE ARGUMENT...: starts a program in the background. RocketMQ keeps its data, logs and offsets in the home folder.
start_java() {
  profile=$1
  shift
  "${bin}java" -Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dfile.encoding=UTF-8 -Duser.home="$work/$profile-home" \
    --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED \
    --add-opens=java.base/jdk.internal.ref=ALL-UNNAMED -cp "$work/$profile:$here/target/$profile/*" "$@" &
  processes="$processes $!"
}

# Waits for the program that was started last, and returns its status.
await_java() {
  status=0
  wait "${processes##* }" || status=$?
  processes=${processes% *}
  return $status
}

# start_server NODES: RocketMQ always has one broker. It has its default settings, but allows filters in SQL.
start_server() {
  if [ "$server" = holdfast ]; then
    "$holdfast" up --nodes "${NODES:-$1}" --dir "$work/cluster" > "$work/up.log"
  else
    printf '%s\n' brokerName=broker-a brokerIP1=127.0.0.1 enablePropertyFilter=true > "$work/broker.conf"
    start_rocketmq namesrv.NamesrvStartup
    start_rocketmq broker.BrokerStartup -c "$work/broker.conf"
  fi
}

start_rocketmq() {
  class=$1
  shift
  start_java server -Drocketmq.home.dir="$work" "org.apache.rocketmq.$class" "$@" > "$work/$class.log" 2>&1
  for _ in $(seq 120); do
    ! grep -q 'boot success' "$work/$class.log" || return 0
    sleep 1
  done
  echo "RocketMQ has not started: see $work/$class.log" >&2
  return 1
}

stop() {
  for process in $processes; do
    kill -KILL "$process" 2> /dev/null || true
  done
  [ ! -d "$work/cluster" ] || "$holdfast" down --dir "$work/cluster" > /dev/null
}
