# shellcheck shell=sh
# Libraries, a network namespace and a server in it, for scripts that run on Holdfast or on the original server.
# The folder of such a script has the name of the original. Its servers.sh defines start_original.
unset CDPATH # with it, cd prints its folder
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

# isolate ARGUMENT...: starts the script again in a namespace that has only loopback. The originals listen on every interface.
isolate() {
  if [ "${ISOLATED_PROCESS:-}" != $$ ]; then
    case $server in
      holdfast) "$holdfast" --version ;; # the launcher may have to build, which needs the network
      "${here##*/}") fetch server ;;
      *) echo "SERVER must be holdfast or ${here##*/}" >&2; exit 2 ;;
    esac
    exec env ISOLATED_PROCESS=$$ unshare --net "$0" "$@"
  fi
  ip link set lo up
  ip address add 127.0.0.2/8 dev lo # RocketMQ's clients need an address other than 127.0.0.1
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

# start_server NODES: the number counts only for Holdfast.
start_server() {
  if [ "$server" = holdfast ]; then
    "$holdfast" up --nodes "${NODES:-$1}" --dir "$work/cluster" > "$work/up.log"
  else
    start_original
  fi
}

# Stops the server in order, and starts it with its data. The processes of the original are those in $server_processes.
restart_server() {
  if [ "$server" = holdfast ]; then
    "$holdfast" down --dir "$work/cluster" > /dev/null
    "$holdfast" up --dir "$work/cluster" >> "$work/up.log"
  else
    for process in $server_processes; do
      kill "$process"
      wait "$process" || true
    done
    processes=
    start_original
    server_processes=$processes
  fi
}

# compare_histories PROFILE MAIN SEED [COUNT]: runs random histories on both servers, or only on SERVER. Fails if their transcripts differ.
# MAIN gets the first seed, the number of histories, the file for the transcript, and a file that it creates to ask for a restart.
# That file is gone when the server runs again. MAIN and its other sources are in a folder of src/main/java.
compare_histories() {
  libraries=$1 main=$2
  shift 2
  case ${1:-x}${2:-} in *[!0-9]*) echo "usage: $0 SEED [COUNT]" >&2; exit 2 ;; esac
  if [ -z "${SERVER:-}" ]; then
    SERVER=${here##*/} "$0" "$@"
    SERVER=holdfast "$0" "$@"
    diff -U 3 "${work%-holdfast}-${here##*/}/transcript.txt" "$work/transcript.txt"
    echo "The $(wc -l < "$work/transcript.txt") lines of both transcripts agree."
    return
  fi
  fetch "$libraries"
  isolate "$@"
  compile "$libraries" "$here/src/main/java/${main%.*}"
  start_server 3
  server_processes=$processes
  start_java "$libraries" "$main" "$1" "${2:-1}" "$work/transcript.txt" "$work/restart" > "$work/histories.log" 2>&1
  program=${processes##* }
  while kill -0 "$program" 2> /dev/null; do
    if [ -e "$work/restart" ]; then
      restart_server
      processes="$server_processes $program"
      rm "$work/restart"
    fi
    sleep 0.2
  done
  await_java || { echo "the histories have failed on $server: see $work/histories.log" >&2; return 1; }
}

# await_start LOG COMMAND...: waits until the command succeeds.
await_start() {
  log=$1
  shift
  for _ in $(seq 300); do
    ! "$@" || return 0
    sleep 1
  done
  echo "$server has not started: see $log" >&2
  return 1
}

# compare PROGRAM EXPECTED: an expected line that begins with the name of a server holds only for that server.
compare() {
  if sed -e "s/^\[$server\] //" -e '/^\[/d' "$here/expected/$2.txt" | diff - "$work/$1.txt"; then
    echo "passed $1"
  else
    echo "FAILED $1: see $work/$1.log"
    return 1
  fi
}

stop() {
  for process in $processes; do
    kill -KILL "$process" 2> /dev/null || true
  done
  [ ! -d "$work/cluster" ] || "$holdfast" down --dir "$work/cluster" > /dev/null
}
