# Part of ../holdfast in a source checkout: builds the jars that it runs, in $lib, if a source is newer than they are.
# shellcheck shell=sh disable=SC2154 # $home and the arguments are those of ../holdfast

is_built() {
  [ -f "$lib/built" ] || return 1
  sources=$(for name in $modules; do printf '%s ' "$name/src/main" "$name/pom.xml"; done)
  # shellcheck disable=SC2086 # a list
  [ -z "$(cd "$home" && find pom.xml $sources -type f -newer "$lib/built" 2>/dev/null | head -n 1)" ]
}

build() {
  # RocksDB has one jar for Linux with glibc, and one for all platforms, which is three times as large.
  platform=
  case $(uname -sm) in
    "Linux x86_64" | "Linux aarch64") ls /lib/ld-musl-* >/dev/null 2>&1 || platform=-Drocksdb.classifier=linux64 ;;
  esac
  echo "holdfast: $1" >&2
  rm -rf "$lib.new"
  # What was generated for messages that are gone would not compile.
  if [ -n "$(find "$home/proto/src" -type f -newer "$main/built" 2>&1 | head -n 1)" ]; then
    rm -rf "$home/proto/target/launcher"
  fi
  mkdir "$lib.new"
  touch "$lib.new/built"
  # shellcheck disable=SC2086 # a word or none
  { (cd "$home" && ./mvnw -Dlauncher="$lib.new" $platform -pl "$module" -am process-classes) 2>&1 || echo FAILED; } \
    | tee "$lib.log" | sed -n 's/^\[INFO\] Building Holdfast \([a-z0-9-]*\) .*\(\[.*\]\)$/  \2 \1/p' >&2
  if [ "$(tail -n 1 "$lib.log")" = FAILED ]; then
    grep -v '^\[INFO\]' "$lib.log" >&2
    echo "holdfast: the build failed, see above" >&2
    exit 1
  fi
  if [ "$lib" != "$main" ]; then
    for jar in "$main"/*.jar; do
      rm -f "$lib.new/${jar##*/}"
    done
  fi
  # Not before: what runs stays as it is when a build fails.
  rm -rf "$lib"
  mv "$lib.new" "$lib"
}

# update MESSAGE: builds the last of $modules, and sets $lib to the folder of its jars.
update() {
  module=${modules##* }
  lib=$home/target/launcher/$module
  ! is_built || return 0
  # One build at a time. The lock is a link to the number of the process that builds.
  mkdir -p "$home/target/launcher"
  lock=$home/target/launcher/lock
  until ln -s $$ "$lock" 2>/dev/null; do
    kill -0 "$(readlink "$lock")" 2>/dev/null || rm -f "$lock"
    sleep 1
  done
  is_built || build "$1"
  rm -f "$lock"
}

main=$home/target/launcher/cli
modules="proto record storage consensus client node protocols bench cli"
update "building; the first time this downloads 180 MB"

# The fault-injection tests are a module of their own; most people never need them. Their jars follow the main ones on the class path, so
# the archive of classes stays valid.
case ${1:-} in
  chaos | verify)
    modules="$modules chaos-tests"
    update "building the fault-injection tests"
    added=$(printf '%s:' "$lib"/*.jar)
    HOLDFAST_CLASSPATH=${added%:}${HOLDFAST_CLASSPATH:+:$HOLDFAST_CLASSPATH}
    lib=$main
    ;;
esac

# Once after each build, and with the lowest priority: see ClassTraining. Commands and nodes start sooner with the archive.
if mkdir "$lib/archiving" 2>/dev/null; then
  (
    (
      cd "$lib"
      jars=$(printf '%s:' "$lib"/*.jar)
      # shellcheck disable=SC2046 # options are words
      echo hello | nice -n 19 "$java" $(for name in access log command short-run; do group $name; done) \
        -XX:ArchiveClassesAtExit=archiving/classes.jsa -Dholdfast.log=OFF -cp "${jars%:}" \
        io.holdfast.cli.ClassTraining && mv archiving/classes.jsa .
    ) >"$lib/archiving/log" 2>&1 &
  )
fi
