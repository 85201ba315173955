#!/bin/sh
# Runs the tests that are too long for CI, and prints a table. Fails unless each chosen step has passed.
#
#   chaos-tests/long-tests.sh list             # the steps, their results, and what they lack
#   chaos-tests/long-tests.sh run              # all steps that have not passed; about half a day on an idle machine
#   chaos-tests/long-tests.sh run nats fuzz    # the same for some steps
#
# Results and logs are in a folder of chaos-runs. They count only for the same commit with the same uncommitted changes.
# The variable SOURCES names the folder with the sources of public suites. Default: chaos-runs/sources.
set -eu
unset CDPATH # with it, cd prints its folder
root=$(cd "$(dirname "$0")/.." && pwd)
sources=${SOURCES:-$root/chaos-runs/sources}
case $sources in /*) ;; *) sources=$PWD/$sources ;; esac
cd "$root"
# These would choose another server, another engine or fewer tests.
unset AMQP_URL MQTT_PORT NATS_SERVER STOMP_PORT SERVER NODES VERSIONS HOLDFAST_PARTITIONS_ENGINE

steps="amqp mqtt stomp nats librdkafka kafka serializers rocketmq rocketmq-e2e pulsar pulsar-suite histories keycloak fuzz docker chart packages systemd spring-boot machines long-forms copies search life soak-ratis soak-shared"
changes=$({ git diff --binary HEAD; git ls-files --others --exclude-standard | git hash-object --stdin-paths; } | cksum)
results=chaos-runs/long-tests-$(git rev-parse --short=12 HEAD)-${changes%% *}

# Sets "about" to a description of the step, and "lacks" to what this machine lacks for it.
describe() {
  lacks=
  case $1 in
    amqp)
      about="the tests of amqp091-go"
      need_source golang-github-rabbitmq-amqp091-go 1.5.0
      need Go command -v go ;;
    mqtt)
      about="the tests of Mosquitto"
      need_source mosquitto 2.0.11
      need "the package python3" command -v python3 ;;
    stomp)
      about="the tests of ruby-stomp"
      need_source ruby-stomp 1.4.10
      need "the packages ruby and ruby-test-unit" ruby -e 'gem "test-unit"' ;;
    nats) about="the tests of jnats" ;;
    librdkafka)
      about="the tests of librdkafka"
      need_source librdkafka 2.0.2
      need "the package g++" command -v g++
      need "the package make" command -v make
      need "the packages libssl-dev and zlib1g-dev" ls /usr/include/openssl/ssl.h /usr/include/zlib.h ;;
    kafka) about="Kafka's tests of clients, Streams and Connect" ;;
    serializers)
      about="Confluent's serializers, with the schema registry"
      need_namespaces
      need "npm, and the package iproute2" which npm ip
      need "the PYTHON that chaos-tests/compat/schemas/serializers.sh describes" "${PYTHON:-python3}" -c 'import confluent_kafka.schema_registry.avro, grpc_tools' ;;
    rocketmq)
      about="programs with RocketMQ's clients, on RocketMQ and on Holdfast"
      need_namespaces
      need "the package iproute2" command -v ip ;;
    rocketmq-e2e)
      about="RocketMQ's end-to-end tests"
      source=$sources/rocketmq-e2e
      need "the folder $source, as chaos-tests/compat/rocketmq/suite.sh describes" test -d "$source"
      need_namespaces
      need "the package iproute2" command -v ip ;;
    pulsar)
      about="programs with Pulsar's clients, on Pulsar and on Holdfast"
      need_pulsar_client ;;
    pulsar-suite)
      about="the tests of Pulsar's client for Python"
      source=$sources/pulsar-client-python
      need "the folder $source, as chaos-tests/compat/pulsar/suite.sh describes" test -d "$source"
      need_pulsar_client ;;
    histories)
      about="random histories on Kafka, Pulsar and RocketMQ, and on Holdfast"
      need_namespaces
      need "the packages curl and iproute2" which curl ip ;;
    keycloak)
      about="logins with the tokens of a real Keycloak"
      need_namespaces
      need "the packages iproute2 and unzip" which ip unzip ;;
    fuzz) about="Jazzer on the parsers" ;;
    docker)
      about="the image, with the test library"
      need "a Docker engine" command -v docker ;;
    packages)
      about="the files of a release, with the quickstart"
      need "Debian's dpkg" command -v dpkg-deb ;;
    chart)
      about="the chart, on the API server and the scheduler of Kubernetes"
      need_namespaces
      need "the programs that deploy/test/chart.sh names" which etcd kube-apiserver kube-scheduler kube-controller-manager kubectl helm openssl ;;
    systemd)
      about="the Debian package and its services, with upgrades"
      need_machines ;;
    spring-boot)
      about="the shaded client in Spring Boot 3 and 4"
      need_namespaces
      need "the package maven" command -v mvn ;;
    machines)
      about="the commands of docs/guide/three-machines.md"
      need_machines
      need "the package maven" command -v mvn
      need "Python 3.15" python3.15 -c 'import ensurepip' ;;
    life) about="the chaos scenario life for an hour" ;;
    copies) about="CopiesIT with 200 new seeds" ;;
    search) about="the search for faults, for three hours" ;;
    long-forms) about="all tests, with the profile slow" ;;
    soak-*) about="each chaos scenario for 5 minutes" ;;
  esac
}

# need WHAT COMMAND...: the machine lacks WHAT if the command fails.
need() {
  what=$1
  shift
  "$@" > /dev/null 2>&1 || lacks="${lacks:+$lacks; }$what"
}

need_namespaces() {
  need "root, for network namespaces" unshare --net true
}

need_machines() {
  need_namespaces
  need "the packages mmdebstrap, systemd-container and openssh-client" which mmdebstrap systemd-nspawn ssh
}

need_pulsar_client() {
  need_namespaces
  need "the packages curl and iproute2" which curl ip
  need "the PULSAR_PYTHON that chaos-tests/compat/pulsar/programs.sh describes" "${PULSAR_PYTHON:-python3}" -c 'import pulsar, fastavro'
}

need_source() {
  source=$sources/$1-$2
  need "the folder $source, from 'apt-get source $1' on Debian 12" test -d "$source"
}

# Runs the step that was described last. Writes what it has skipped to the file $skipped.
execute() {
  case $1 in
    amqp | mqtt | stomp) "chaos-tests/compat/$1/suite.sh" "$source" ;;
    nats | kafka) "chaos-tests/compat/$1/suite.sh" ;;
    librdkafka) chaos-tests/compat/kafka/librdkafka.sh "$source" ;;
    serializers) chaos-tests/compat/schemas/serializers.sh ;;
    rocketmq) SERVER=rocketmq chaos-tests/compat/rocketmq/programs.sh && chaos-tests/compat/rocketmq/programs.sh ;;
    rocketmq-e2e) chaos-tests/compat/rocketmq/suite.sh "$source" ;;
    pulsar) SERVER=pulsar chaos-tests/compat/pulsar/programs.sh && chaos-tests/compat/pulsar/programs.sh ;;
    pulsar-suite) chaos-tests/compat/pulsar/suite.sh "$source" ;;
    histories) histories ;;
    keycloak) chaos-tests/compat/keycloak/run.sh ;;
    fuzz) ./mvnw -pl protocols -am -Pfuzz test -DskipTests ;;
    docker)
      deploy/build-image.sh && maven_tests -pl testing -am test -Dholdfast.image=holdfast/node:local \
        -Dtest=HoldfastContainerTest -Dsurefire.failIfNoSpecifiedTests=false ;;
    chart) deploy/test/chart.sh ;;
    packages) release && deploy/try-release.sh ;;
    systemd) release && deploy/test/package.sh ;;
    spring-boot) release && deploy/test/spring-boot.sh ;;
    machines) release && deploy/test/three-machines.sh ;;
    life) scenario ratis life 60 "$results" ;;
    copies)
      maven_tests -pl chaos-tests -am verify -Dtest=none -Dit.test=CopiesIT -Dsurefire.failIfNoSpecifiedTests=false \
        -Dholdfast.seed="$(date +%s)" -Dholdfast.seeds=200 ;;
    search) chaos-tests/search.sh 180 ;;
    long-forms) maven_tests verify -Pslow -Dholdfast.node-jvm= ;;
    soak-*) soak "${1#soak-}" ;;
  esac
}

histories() {
  status=0
  for script in chaos-tests/compat/*/histories.sh; do
    "$script" 1 6 || status=1
  done
  return $status
}

# Builds the release, unless an earlier step has built it from the same files.
release() {
  cmp -s target/release/SHA256SUMS "$results/SHA256SUMS" || { deploy/build-release.sh && cp target/release/SHA256SUMS "$results"; }
}

maven_tests() {
  find . -path '*/target/*-reports/TEST-*.xml' -delete
  ./mvnw "$@" || return 1
  reports=$(find . -path '*/target/*-reports/TEST-*.xml')
  [ -n "$reports" ] || return 1
  echo "$reports" | xargs grep --no-filename --before-context=1 '^ *<skipped' > "$skipped" || true
}

# Takes hours, so it keeps the result of each scenario.
soak() {
  scenarios=$(./holdfast chaos list | sed -n 's/^\([a-z][^ ]*\) .*/\1/p')
  [ -n "$scenarios" ] || return 1
  status=0
  for name in $scenarios; do
    scenario "$1" "$name" 5 "$results/soak-$1" || status=1
  done
  return $status
}

# scenario ENGINE NAME MINUTES FOLDER
scenario() {
  outcome=$4/$2.txt
  if ! grep -qs "^$2  *passed " "$outcome"; then
    mkdir -p "$4"
    # Ratis is the default. To name it would override the setting of a scenario that needs the shared engine.
    engine=HOLDFAST_PARTITIONS_ENGINE=$1
    [ "$1" != ratis ] || engine=
    env ${engine:+"$engine"} ./holdfast chaos run --scenario "$2" --minutes "$3" --out "$(mktemp -d "$4/$2-XXXXXX")" > "$outcome"
    cat "$outcome"
    grep -q "^$2  *passed " "$outcome" || grep "^$2  *skipped " "$outcome" >> "$skipped"
  fi
}

result() {
  cat "$results/$1.result" 2> /dev/null || echo "not run"
}

run() {
  describe "$1"
  if [ "$(result "$1")" = passed ] || [ -n "$lacks" ]; then
    return 0
  fi
  echo "$1 runs, and logs to $results/$1.log"
  mkdir -p "$results"
  skipped=$results/$1.skipped
  rm -f "$skipped"
  echo unfinished > "$results/$1.result"
  if ! execute "$1" < /dev/null >> "$results/$1.log" 2>&1; then
    verdict=FAILED
  elif [ -s "$skipped" ]; then
    verdict=incomplete
  else
    verdict=passed
  fi
  echo $verdict > "$results/$1.result"
}

table() {
  printf '%-12s %-11s %s\n' step result tests
  for step in $steps; do
    describe "$step"
    case $(result "$step") in
      passed) lacks= ;;
      incomplete) about="$about. $results/$step.skipped says what was skipped, and why" ;;
      FAILED | unfinished) about="$about. See $results/$step.log" ;;
    esac
    printf '%-12s %-11s %s\n' "$step" "$(result "$step")" "$about${lacks:+. Lacks $lacks}"
  done
}

usage() {
  echo "usage: $0 list | run [STEP...]. The steps are: $steps" >&2
  exit 2
}

case ${1:-} in
  list) table; exit ;;
  run) shift ;;
  *) usage ;;
esac
chosen=${*:-$steps}
for step in $chosen; do
  case " $steps " in *" $step "*) ;; *) usage ;; esac
done
trap 'exit 130' INT TERM
failed=0
for step in $chosen; do
  run "$step"
  [ "$(result "$step")" = passed ] || failed=1
done
table
exit $failed
