#!/bin/sh
# Writes holdfast-client-VERSION.tgz into a folder. Needs npm.
set -eu
unset CDPATH # with it, cd prints its folder
mkdir -p "${1:?usage: pack.sh OUT_FOLDER}"
out=$(cd "$1" && pwd)
cd "$(dirname "$0")"
npm pack --pack-destination "$out" --loglevel=error
