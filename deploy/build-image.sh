#!/bin/sh
# Builds the image of a node: deploy/build-image.sh [IMAGE]. Needs a JDK 25+ and a Docker engine.
#
# BASE=IMAGE sets the base image, which must have a JRE. Default: eclipse-temurin:25-jre, if it exists locally or
# can be pulled. Otherwise the script makes a base image from the JDK of this machine (jlink), the libraries that it needs, and
# busybox (apt-get install busybox-static).
set -eu
unset CDPATH # with it, cd prints its folder
image=${1:-holdfast/node:local}
here=$(cd "$(dirname "$0")" && pwd)
cd "$here/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# Containers run Linux, also on a Mac.
case $(docker version --format '{{.Server.Arch}}') in
  arm64) platform=linux-aarch64 ;;
  *) platform=linux-x86_64 ;;
esac
./mvnw -q -pl deploy -am package -Dplatforms=$platform -DskipTests -Dspotless.check.skip=true
mkdir "$work/context"
# The archive has a single folder, whose name depends on the version.
mkdir "$work/holdfast"
tar -xzf "$(ls -t deploy/target/holdfast-*-$platform.tar.gz | head -n 1)" -C "$work/holdfast" --strip-components=1
tar -czf "$work/context/holdfast.tar.gz" -C "$work" holdfast

base=${BASE:-}
stock=eclipse-temurin:25-jre
if [ -z "$base" ] && { docker image inspect "$stock" || docker pull -q "$stock"; } >/dev/null 2>&1; then
  base=$stock
fi
if [ -z "$base" ]; then
  echo "no stock JRE here and none to be had: making a base of this machine's JDK" >&2
  base=holdfast/base:local
  "$here/docker/base-of-jdk.sh" "$base" "$work/base"
fi
docker build -q --build-arg BASE="$base" -t "$image" -f deploy/docker/Dockerfile "$work/context" >/dev/null
echo "$image"
