# shellcheck shell=sh
# What programs.sh and suite.sh share: a server on port 6650, and Python.
# shellcheck source=../comparison.sh
. "$(dirname "$0")/../comparison.sh"
export ADMIN_URL=http://127.0.0.1:8080 no_proxy='*' PYTHONDONTWRITEBYTECODE=1

# A standalone server with one bookie. All settings that clients can notice have their defaults.
start_original() {
  printf '%s\n' clusterName=standalone brokerServicePort=6650 webServicePort=8080 allowLoopback=true diskUsageThreshold=0.99 \
    nettyMaxFrameSizeBytes=5253120 \
    managedLedgerDefaultEnsembleSize=1 managedLedgerDefaultWriteQuorum=1 managedLedgerDefaultAckQuorum=1 > "$work/standalone.conf"
  start_java server --add-opens=java.base/java.io=ALL-UNNAMED --add-opens=java.base/java.util.zip=ALL-UNNAMED \
    --add-opens=java.base/sun.net=ALL-UNNAMED --add-opens=java.management/sun.management=ALL-UNNAMED \
    --add-opens=java.base/jdk.internal.platform=ALL-UNNAMED org.apache.pulsar.PulsarStandaloneStarter \
    --config "$work/standalone.conf" --advertised-address 127.0.0.1 --no-functions-worker --no-stream-storage \
    --metadata-dir "$work/metadata" --bookkeeper-dir "$work/bookie" > "$work/pulsar.log" 2>&1
  await_start "$work/pulsar.log" admin GET persistent/public/default
}

# admin METHOD PATH
admin() {
  curl --silent --fail --max-time 60 --output /dev/null --request "$1" "$ADMIN_URL/admin/v2/$2"
}

run_python() {
  timeout 1800 "${PULSAR_PYTHON:-python3}" "$@"
}
