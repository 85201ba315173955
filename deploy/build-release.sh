#!/bin/sh
# Builds all files of a release into target/release: the archives, the Debian packages, the chart, the notices of the libraries,
# a Maven repository with the Java client, and their checksums. Needs a JDK 17+ and shasum.
set -eu
cd "$(dirname "$0")/.."

./mvnw -q -Pplatforms,release -pl deploy -am package -DskipTests
version=$(sed -n 's/^version=//p' client/target/maven-archiver/pom.properties)
chart=deploy/helm/holdfast/Chart.yaml
if ! grep -Fqx "version: $version" $chart || ! grep -Fqx "appVersion: \"$version\"" $chart; then
  echo "set version and appVersion in $chart to $version, as in pom.xml" >&2
  exit 1
fi

out=target/release
rm -rf $out
mkdir -p $out
cp "deploy/target/holdfast-$version"-[lm]*.tar.gz "deploy/target/holdfast_$version"_*.deb \
  "deploy/target/linux-x86_64/holdfast-$version/THIRD-PARTY-NOTICES.txt" $out
tar -czf "$out/holdfast-$version.tgz" -C deploy/helm holdfast

for module in parent proto record client; do
  folder=$out/maven/io/holdfast/holdfast-$module/$version
  name=holdfast-$module-$version
  mkdir -p "$folder"
  if [ $module = parent ]; then
    cp pom.xml "$folder/$name.pom"
  else
    cp $module/pom.xml "$folder/$name.pom"
    cp "$module/target/$name.jar" "$module/target/$name-sources.jar" "$module/target/$name-javadoc.jar" "$folder"
  fi
  # Maven checks these.
  for file in "$folder"/*; do
    shasum "$file" | cut -d ' ' -f 1 > "$file.sha1"
  done
done

sums=$(cd $out && find . -type f ! -name '*.sha1' | cut -c 3- | sort | xargs shasum -a 256)
echo "$sums" > $out/SHA256SUMS
echo "$PWD/$out"
