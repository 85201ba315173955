#!/bin/sh
# Generates the Python stubs of the public API into a folder. Needs: pip install grpcio-tools googleapis-common-protos
set -eu
unset CDPATH # with it, cd prints its folder
protos=$(cd "$(dirname "$0")/../../proto/src/main/protobuf" && pwd)
python=${PYTHON:-python3}
libraries=$("$python" -c 'import sysconfig; print(sysconfig.get_path("purelib"))')
mkdir -p "$1"
"$python" -m grpc_tools.protoc -I "$protos" -I "$libraries" --python_out="$1" --grpc_python_out="$1" "$protos"/holdfast/v1/*.proto
