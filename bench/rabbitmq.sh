# Functions that start and stop three nodes of RabbitMQ, after lib.sh. They are under BENCH_WORK/rabbitmq, and listen on loopback.
# shellcheck shell=sh
rabbit=${work:?}/rabbitmq
export ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT=21569
# Debian's command changes the user, so the script calls the original one.
bin=$(dirname "$(readlink -f /usr/lib/rabbitmq/bin/rabbitmq-server 2> /dev/null || command -v rabbitmq-server)")

rabbit_env() {
  export HOME="$rabbit/home" RABBITMQ_NODENAME="hf$1@localhost" RABBITMQ_NODE_PORT="2156$1" RABBITMQ_DIST_PORT="2157$1" \
    RABBITMQ_MNESIA_BASE="$rabbit/node$1/db" RABBITMQ_LOG_BASE="$rabbit/node$1/log" RABBITMQ_NODE_IP_ADDRESS=127.0.0.1 \
    RABBITMQ_CONFIG_FILE="$rabbit/rabbit" RABBITMQ_ENABLED_PLUGINS_FILE="$rabbit/plugins" \
    RABBITMQ_GENERATED_CONFIG_DIR="$rabbit/node$1/generated" RABBITMQ_CONF_ENV_FILE="$rabbit/none" \
    RABBITMQ_ADVANCED_CONFIG_FILE="$rabbit/advanced.config" RABBITMQ_PID_FILE="$rabbit/node$1/pid" \
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-kernel inet_dist_use_interface {127,0,0,1}"
}

up_rabbitmq() {
  rm -rf "$rabbit"
  mkdir -p "$rabbit/home"
  echo holdfastbench > "$rabbit/home/.erlang.cookie"
  chmod 400 "$rabbit/home/.erlang.cookie"
  echo '[].' | tee "$rabbit/plugins" > "$rabbit/advanced.config"
  {
    echo 'cluster_formation.peer_discovery_backend = classic_config'
    for i in 1 2 3; do echo "cluster_formation.classic_config.nodes.$i = hf$i@localhost"; done
    echo 'disk_free_limit.absolute = 1GB'
    echo 'log.file.level = warning'
  } > "$rabbit/rabbit.conf"
  for i in 1 2 3; do
    mkdir -p "$rabbit/node$i"
    (rabbit_env $i; exec "$bin/rabbitmq-server" > "$rabbit/node$i.log" 2>&1 < /dev/null) &
  done
  for i in 1 2 3; do
    (
      rabbit_env $i
      for _ in $(seq 60); do
        timeout 60 "$bin/rabbitmqctl" -q await_startup > "$rabbit/await.log" 2>&1 && exit 0
        sleep 1
      done
      cat "$rabbit/await.log" "$rabbit/node$i.log" >&2
      exit 1
    )
  done
  sleep 5
  pids=$(awk 1 "$rabbit"/node?/pid | paste -sd, -) # the files end without a newline
  # shellcheck disable=SC2034 # for the caller
  servers=127.0.0.1:21561,127.0.0.1:21562,127.0.0.1:21563
}

down_rabbitmq() {
  echo "$pids" | tr , ' ' | xargs kill 2> /dev/null || true
  sleep 5
  echo "$pids" | tr , ' ' | xargs kill -9 2> /dev/null || true
  epmd -port $ERL_EPMD_PORT -kill > /dev/null 2>&1 || true
  rm -rf "$rabbit"/node?
}
