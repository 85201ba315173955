#!/bin/sh
# Checks the files that build-release.sh has made. Unpacks the archive and the Debian package of this machine outside the checkout,
# and runs the quickstart of each. For Linux with dpkg.
set -eu
unset CDPATH # with it, cd prints its folder
release=$(cd "$(dirname "$0")/../target/release" && pwd)
(cd "$release" && shasum -a 256 --check --quiet SHA256SUMS)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir archive
tar -xzf "$release"/holdfast-*-linux-"$(uname -m)".tar.gz -C archive --strip-components=1
dpkg-deb --extract "$release"/holdfast_*_"$(dpkg --print-architecture)".deb package
for home in archive package/opt/holdfast; do
  cmp "$release/THIRD-PARTY-NOTICES.txt" $home/THIRD-PARTY-NOTICES.txt
  timeout 600 $home/holdfast quickstart
done
