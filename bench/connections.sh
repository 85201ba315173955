#!/bin/sh
# Times a page of 100 in the list of connections, while three nodes have 1,000 and 10,000 subscribers of NATS in turn. The first round
# warms the nodes. Takes about 2 minutes, and needs more than 10,000 open files (ulimit -Hn).
# shellcheck disable=SC2034 # lib.sh reads the variables
. "$(dirname "$0")/lib.sh"
nodes=3

build
mkdir -p "$work"
trap down_holdfast EXIT
trap 'exit 1' INT TERM
start_gateway '' 4222
"$java" -cp "$classpath" io.holdfast.bench.peer.ConnectionPages address=127.0.0.1:21400 servers="$servers"
