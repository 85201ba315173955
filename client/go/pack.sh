#!/bin/sh
# Writes holdfast-go-VERSION.tar.gz into a folder: the module without its tests, in the folder holdfast-go.
set -eu
unset CDPATH # with it, cd prints its folder
mkdir -p "${1:?usage: pack.sh OUT_FOLDER}"
out=$(cd "$1" && pwd)
cd "$(dirname "$0")"

version=$(sed -n 's|.*<parent>.*<version>\(.*\)</version>.*|\1|p' ../pom.xml)
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
mkdir -p "$work/holdfast-go/internal"
cp -r go.mod go.sum ./*.go holdfastavro holdfastjson holdfastotel holdfastproto holdfasttest holdfastv1 "$work/holdfast-go"
cp -r internal/registry "$work/holdfast-go/internal"
tar -czf "$out/holdfast-go-$version.tar.gz" --exclude '*_test.go' -C "$work" holdfast-go
