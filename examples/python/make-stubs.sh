#!/bin/sh
# Generates the Python stubs of the public API into a folder.
set -eu
unset CDPATH # with it, cd prints its folder
protos=$(cd "$(dirname "$0")/../../proto/src/main/protobuf" && pwd)
mkdir -p "$1"
# Without the options for HTTP: the stubs would import a package that Debian does not have.
plain=$(mktemp -d)
trap 'rm -r "$plain"' EXIT
mkdir -p "$plain/holdfast/v1"
for file in "$protos"/holdfast/v1/*.proto; do
  sed -e '/google\/api\/annotations/d' -e '/google\.api\.http.*};/d' -e '/google\.api\.http/,/};/d' "$file" \
    > "$plain/holdfast/v1/$(basename "$file")"
done
protoc -I "$plain" --python_out="$1" --grpc_out="$1" --plugin=protoc-gen-grpc="$(command -v grpc_python_plugin)" \
  "$plain"/holdfast/v1/*.proto
