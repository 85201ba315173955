#!/bin/sh
# Runs the same random histories with Pulsar's client for Java on three local nodes and on Pulsar. Fails unless both give the same results.
#
#   chaos-tests/compat/pulsar/histories.sh 1 8    # those of the seeds 1 to 8, at the same time
#
# Each line of a difference begins with its seed.
# Needs curl, iproute2, and root for a network namespace. The logs are in the folder target. The variable HOLDFAST names another launcher.
set -eu
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
[ "$server" = pulsar ] || ADMIN_URL=http://127.0.0.1:6680
compare_histories java histories.Histories "$@"
