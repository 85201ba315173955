#!/bin/sh
# Generates the package holdfastv1, here or in another folder. Run it after a change of the API, and commit the result.
# Needs Go, and a Python with grpcio-tools and googleapis-common-protos: that of .ci/install, or the one that PYTHON names.
set -eu
unset CDPATH # with it, cd prints its folder
out=$(cd "${1:-$(dirname "$0")}" && pwd)
cd "$(dirname "$0")/../.."
python=${PYTHON:-/opt/holdfast-ci/venv/bin/python}

libraries=$("$python" -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
messages=$(go tool -C .ci -n protoc-gen-go)
services=$(go tool -C .ci -n protoc-gen-go-grpc)
module=holdfast.invalid/client
rm -rf "$out/holdfastv1"
"$python" -m grpc_tools.protoc -I proto/src/main/protobuf -I "$libraries" \
  --plugin=protoc-gen-go="$messages" --go_out="$out" --go_opt=module=$module \
  --plugin=protoc-gen-go-grpc="$services" --go-grpc_out="$out" --go-grpc_opt=module=$module \
  proto/src/main/protobuf/holdfast/v1/*.proto
