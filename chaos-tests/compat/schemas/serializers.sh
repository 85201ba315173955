#!/bin/sh
# Sends records in Avro, Protobuf and JSON Schema through Kafka's protocol, with Confluent's serializers for Python and Node.js.
# Each reads its own records and those of the other.
#
#   python3 -m venv "$HOME/serializers"
#   "$HOME/serializers/bin/pip" install -r chaos-tests/compat/schemas/serializers/requirements.txt
#   PYTHON=$HOME/serializers/bin/python chaos-tests/compat/schemas/serializers.sh
#
# Needs npm. The clients contain SDKs of cloud providers, so they run in a network namespace that has only loopback. That needs root.
# The variable HOLDFAST names another launcher.
set -eu
unset CDPATH # with it, cd prints its folder
here=$(cd "$(dirname "$0")" && pwd)
holdfast=${HOLDFAST:-$here/../../../holdfast}
python=${PYTHON:-python3}
cd "$here/serializers"

if [ "${1:-}" != isolated ]; then
  [ -d node_modules ] || npm ci --ignore-scripts --no-audit --no-fund
  "$holdfast" --version # the launcher may have to build, which needs the network
  exec unshare --net "$here/serializers.sh" isolated
fi

ip link set lo up
work=$(mktemp -d)
trap '"$holdfast" down --dir "$work/cluster" > /dev/null && rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
"$python" -m grpc_tools.protoc -I . --python_out="$work" --include_imports --descriptor_set_out="$work/shop.pb" shop/*.proto
"$holdfast" up --dir "$work/cluster"

export PYTHONPATH="$work" AWS_ACCESS_KEY_ID=unused AWS_SECRET_ACCESS_KEY=unused AWS_EC2_METADATA_DISABLED=true
timeout 300 "$python" serializers.py produce
timeout 300 node serializers.mjs "$work/shop.pb"
timeout 300 "$python" serializers.py consume
