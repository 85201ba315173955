#!/bin/sh
# Runs programs with Pulsar's clients on three local nodes, or on Pulsar. Fails unless they print what the folder expected has.
#
#   python3.14 -m venv "$HOME/pulsar" && "$HOME/pulsar/bin/pip" install -r chaos-tests/compat/pulsar/requirements.txt
#   export PULSAR_PYTHON=$HOME/pulsar/bin/python
#   chaos-tests/compat/pulsar/programs.sh                  # java, spring and python
#   chaos-tests/compat/pulsar/programs.sh spring
#   SERVER=pulsar chaos-tests/compat/pulsar/programs.sh
#
# An expected line that begins with the name of a server holds only for that server.
# Needs curl, iproute2, and root for a network namespace. The logs are in the folder target. The variable HOLDFAST names another launcher.
set -eu
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
[ $# -gt 0 ] || set -- java spring python

# run_java PROGRAM CLASS
run_java() {
  compile "$1" "$here/src/main/java/${2%.*}" && start_java "$1" "$2" "$work/$1.txt" && await_java
}

for program in "$@"; do
  case $program in
    java | spring) fetch "$program" ;;
    python) run_python -c 'import pulsar, fastavro' ;;
    *) echo "usage: $0 [java] [spring] [python]" >&2; exit 2 ;;
  esac
done
isolate "$@"
start_server 3
[ "$server" = pulsar ] || ADMIN_URL=http://127.0.0.1:6680
export SPRING_PULSAR_ADMIN_SERVICEURL="$ADMIN_URL"

failed=0
for program in "$@"; do
  case $program in
    java) run_java java programs.Cases ;;
    spring) run_java spring starter.Shop ;;
    python) run_python "$here/features.py" "$work/python.txt" ;;
  esac > "$work/$program.log" 2>&1 || failed=1
  compare "$program" "$program" || failed=1
done
exit $failed
