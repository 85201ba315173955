#!/bin/sh
# Writes the wheel into a folder. Needs a Python with pip, setuptools and wheel, and no network.
set -eu
out=${1:?usage: pack.sh OUT_FOLDER}
here=$(dirname "$0")

# setuptools writes into the folder that it builds, and would pack what an earlier build has left there.
copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp -R "$here/pyproject.toml" "$here/holdfast_client" "$copy"

for python in python3 /usr/bin/python3; do
  if "$python" -c 'import setuptools, pip, wheel' 2> /dev/null; then
    "$python" -m pip wheel --quiet --no-index --no-deps --no-build-isolation --wheel-dir "$out" "$copy"
    exit
  fi
done
echo "install pip, setuptools and wheel for python3. On Debian: apt-get install python3-pip" >&2
exit 1
