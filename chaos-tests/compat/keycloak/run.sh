#!/bin/sh
# Runs TokenLoginsIT with a real Keycloak, and with ten expiries. Takes about 10 minutes.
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
  ./mvnw --offline "$@" -Dit.test=TokenLoginsIT -Dholdfast.expiries=10 -Dholdfast.keycloak="$keycloak"
