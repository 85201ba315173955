#!/bin/sh
# Builds a Spring Boot application with the shaded client of target/release, and sends records with TLS and each compression.
# Spring Boot 3 has Netty 4.1, and 4 has Netty 4.2. Needs root, Maven and curl.
set -eu
# shellcheck source=sandbox.sh
. "$(dirname "$0")/sandbox.sh"
release=$root/target/release
use_maven_without_holdfast

tar -xzf "$release"/holdfast-*-linux-"$(uname -m)".tar.gz --strip-components=1
./holdfast certificate create --out certs 127.0.0.1
start node ./holdfast server --set security.certificates=certs --set cluster.form-after=0s
await "the node is ready" isolated ./holdfast node ready

order=$(seq -s ' order ' 2000)
for boot in 3.5.16 4.2.0; do
  cp -R "$root/chaos-tests/compat/spring-boot" $boot
  sed -i "/<parent>/s|<version>[^<]*|<version>$boot|" $boot/pom.xml
  mvn -q -f $boot package -Dholdfast.repository="file://$release/maven" \
    -Dholdfast.version="$(ls "$release/maven/io/holdfast/holdfast-client-shaded")"
  jar -tf $boot/target/shop-1.jar > libraries
  grep -E 'lib/(holdfast|netty-common|protobuf)' libraries
  ! grep -E 'lib/(grpc|guava)' libraries || fail "the client has brought these jars"

  port=808${boot%%.*}
  start $boot java -jar $boot/target/shop-1.jar --server.port="$port" --holdfast.address=127.0.0.1:7400 --holdfast.certificates=certs/admin
  await "Spring Boot $boot runs" grep 'Started Shop' $boot.log
  for compression in NONE GZIP SNAPPY LZ4 ZSTD; do
    answer=$(isolated curl -sS --noproxy '*' -m 300 -H 'Content-Type: text/plain' -d "$order" "http://127.0.0.1:$port/$compression")
    [ "$answer" = "$order" ] || fail "$compression: $answer"
    echo "ok: $compression"
  done
done
