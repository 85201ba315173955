# shellcheck shell=sh
# What programs.sh and suite.sh share: a server on port 9876.
# shellcheck source=../comparison.sh
. "$(dirname "$0")/../comparison.sh"
export NAMESRV_ADDR=127.0.0.1:9876

# One broker. It has its default settings, but allows filters in SQL, and refuses no request that waits for a slow machine.
start_original() {
  printf '%s\n' brokerName=broker-a brokerIP1=127.0.0.1 enablePropertyFilter=true brokerFastFailureEnable=false > "$work/broker.conf"
  start_rocketmq namesrv.NamesrvStartup
  start_rocketmq broker.BrokerStartup -c "$work/broker.conf"
}

start_rocketmq() {
  class=$1
  shift
  start_java server -Drocketmq.home.dir="$work" "org.apache.rocketmq.$class" "$@" > "$work/$class.log" 2>&1
  await_start "$work/$class.log" grep -q 'boot success' "$work/$class.log"
}
