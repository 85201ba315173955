#!/bin/sh
# Builds all files of a release into target/release: the archives, the Debian packages, the chart, the notices of the libraries,
# a Maven repository with the Java client, the clients for Python, Node.js and Go, and their checksums. Needs a JDK 25 and shasum.
# Each client/*/pack.sh needs the tools of its language. If one fails, this script makes all other files, and exits with 1.
set -eu
cd "$(dirname "$0")/.."

mkdir -p target
log=target/release.log
echo "building the Java modules, the archives and the Debian packages; Maven logs to $log" >&2
{ ./mvnw -B -Pplatforms,release -pl deploy,client/shaded -am package -DskipTests 2>&1 || echo FAILED; } | tee $log |
  while read -r line; do
    case $line in
      *"Building Holdfast "* | *"Building tar: "* | *"Creating debian package: "*) echo "  ${line#*] }" >&2 ;;
    esac
  done
if [ "$(tail -n 1 $log)" = FAILED ]; then
  grep -v '^\[INFO\]' $log >&2
  exit 1
fi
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

for module in parent proto record client client-shaded; do
  folder=$out/maven/io/holdfast/holdfast-$module/$version
  name=holdfast-$module-$version
  mkdir -p "$folder"
  if [ $module = parent ]; then
    cp pom.xml "$folder/$name.pom"
  elif [ $module = client-shaded ]; then
    cp client/shaded/dependency-reduced-pom.xml "$folder/$name.pom"
    cp "client/shaded/target/$name.jar" "$folder"
    for kind in sources javadoc; do
      cp "client/target/holdfast-client-$version-$kind.jar" "$folder/$name-$kind.jar"
    done
  else
    cp $module/pom.xml "$folder/$name.pom"
    cp "$module/target/$name.jar" "$module/target/$name-sources.jar" "$module/target/$name-javadoc.jar" "$folder"
  fi
  # Maven checks these.
  for file in "$folder"/*; do
    shasum "$file" | cut -d ' ' -f 1 > "$file.sha1"
  done
done

missing=
for language in python node go; do
  echo "packing client/$language" >&2
  client/$language/pack.sh "$PWD/$out" >&2 || missing="$missing client/$language"
done

sums=$(cd $out && find . -type f ! -name '*.sha1' | cut -c 3- | sort | xargs shasum -a 256)
echo "$sums" > $out/SHA256SUMS
echo "$PWD/$out"
if [ -n "$missing" ]; then
  echo "the release lacks$missing: see above. Its other files are complete" >&2
  exit 1
fi
