#!/bin/sh
# Runs seeded random histories on Holdfast and on RocketMQ, and fails unless both give the same results.
#
#   chaos-tests/compat/rocketmq/histories.sh 1        # the history of seed 1
#   chaos-tests/compat/rocketmq/histories.sh 1 6      # those of the seeds 1 to 6, at the same time
#
# Each line of a difference begins with its seed and step.
# Needs iproute2, and root for a network namespace. The logs are in the folder target. The variable HOLDFAST names another launcher, and
# NODES another number of nodes than 3.
set -eu
# shellcheck source=servers.sh
. "$(dirname "$0")/servers.sh"
compare_histories client-5 histories.Histories "$@"
