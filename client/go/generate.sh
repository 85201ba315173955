#!/bin/sh
# Generates the package holdfastv1, here or in another folder. Needs protoc, protoc-gen-go and protoc-gen-go-grpc.
set -eu
unset CDPATH # with it, cd prints its folder
out=$(cd "${1:-$(dirname "$0")}" && pwd)
cd "$(dirname "$0")/../.."

for tool in protoc protoc-gen-go protoc-gen-go-grpc; do
  command -v $tool >/dev/null || { echo "install $tool: see docs/guide/go.md" >&2; exit 1; }
done
[ -d proto/target/imports ] || ./mvnw -q -pl proto antrun:run@imports

module=holdfast.invalid/client
rm -rf "$out/holdfastv1"
protoc -I proto/src/main/protobuf -I proto/target/imports --go_out="$out" --go_opt=module=$module \
  --go-grpc_out="$out" --go-grpc_opt=module=$module proto/src/main/protobuf/holdfast/v1/*.proto
