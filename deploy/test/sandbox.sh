# Part of the tests in this folder: a temporary working folder, a network namespace without a route to the outside, and their removal.
# For Linux, as root.
# shellcheck shell=sh
unset CDPATH # with it, cd prints its folder
root=$(cd "$(dirname "$0")/../.." && pwd)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast
network=holdfast-test-$$
work=$(mktemp -d)
processes=
cd "$work" || exit

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# await WHAT COMMAND...: repeats the command until it succeeds, for up to five minutes.
await() {
  what=$1
  shift
  deadline=$(($(date +%s) + 300))
  until "$@" > "$work/await.log" 2>&1; do
    [ "$(date +%s)" -lt $deadline ] || fail "waited until $what: $(tail -n 30 "$work/await.log")"
    sleep 1
  done
  echo "ok: $what"
}

isolated() {
  nsenter --net="/run/netns/$network" "$@"
}

# start NAME COMMAND...: runs the command in the namespace until the test ends.
start() {
  log=$work/$1.log
  shift
  nsenter --net="/run/netns/$network" "$@" < /dev/null > "$log" 2>&1 &
  processes="$! $processes"
}

# Gives Maven a local repository without Holdfast, so that it must take the client from the release.
use_maven_without_holdfast() {
  rm -rf "$cache/maven/io/holdfast"
  export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$cache/maven"
}

clean_up() {
  status=$?
  set +e
  for process in $processes; do
    kill "$process" && wait "$process"
  done 2> /dev/null
  ip netns delete "$network"
  if [ $status = 0 ]; then
    cd "$root" && rm -rf --one-file-system "$work"
  else
    echo "the logs and the data are in $work" >&2
  fi
  exit $status
}

trap clean_up EXIT
trap 'exit 130' INT TERM
ip netns add "$network"
isolated ip link set lo up
