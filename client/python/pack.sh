#!/bin/sh
# Writes the wheel into a folder. Needs Python 3.15 with pip, which downloads setuptools.
set -eu
out=${1:?usage: pack.sh OUT_FOLDER}
here=$(dirname "$0")

# setuptools writes into the folder that it builds, and would pack what an earlier build has left there.
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R "$here/pyproject.toml" "$here/holdfast_client" "$copy"
python3 -m pip wheel --quiet --no-deps --wheel-dir "$out" "$copy"
