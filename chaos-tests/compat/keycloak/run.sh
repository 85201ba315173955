#!/bin/sh
# Runs TokenLoginsIT with a real Keycloak, with ten expiries, and with a librdkafka that can log in again. Takes about 10 minutes.
#
#   micromamba create -p "$HOME/serializers" -c conda-forge --file chaos-tests/compat/schemas/serializers/conda.txt
#   PYTHON=$HOME/serializers/bin/python chaos-tests/compat/keycloak/run.sh
#
# Needs unzip, and root for a network namespace that has only loopback. Run .ci/install first.
set -eu
cd "$(dirname "$0")/../../.."
version=26.7.3
cache=${XDG_CACHE_HOME:-$HOME/.cache}/holdfast
keycloak=$cache/keycloak-$version

if [ ! -d "$keycloak" ]; then
  ./mvnw -q -N dependency:copy -Dartifact=org.keycloak:keycloak-quarkus-dist:$version:zip -DoutputDirectory="$cache"
  unzip -q "$cache/keycloak-quarkus-dist-$version.zip" -d "$cache"
  rm "$cache/keycloak-quarkus-dist-$version.zip"
fi

set -- -pl chaos-tests -am verify -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false
# A run with the network gets what Maven lacks.
./mvnw -q "$@" -Dit.test=TokenLoginsIT#shouldKeepIssuersApart
exec unshare --net sh -c 'ip link set lo up && ip address add 127.0.0.2/8 dev lo && exec "$@"' sh \
  ./mvnw --offline "$@" -Dit.test=TokenLoginsIT -Dholdfast.expiries=10 \
  -Dholdfast.keycloak="$keycloak" -Dholdfast.confluent-python="${PYTHON:-python3}"
