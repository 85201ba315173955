#!/bin/sh
# Measures the costs of hibernated partitions. Creates topics with this many partitions each on a new cluster of three nodes on
# this machine. Reports how long that takes, and what the idle nodes use. Then sends a hundred records to some partitions, to
# see them become active and hibernate again.
#
#   bench/many-partitions.sh [PARTITIONS...]      default: 256 1000 3000
. "$(dirname "$0")/lib.sh"
build
ticks() { for p in $pids; do awk '{print $14+$15}' "/proc/$p/stat"; done | awk '{s+=$1} END {print s}'; }
# use LABEL: prints what the nodes use in 20 s. Ticks are hundredths of a second, so ticks per second are percent of a core.
use() {
  before=$(ticks)
  sleep 20
  after=$(ticks)
  echo "$1: all nodes $(awk "BEGIN {printf \"%.1f\", ($after-$before)/20}") % of a core; per node:"
  show_nodes
}

[ $# -gt 0 ] || set -- 256 1000 3000
for n in "$@"; do
  up many
  sleep 60 # the compiler has things to do after a start
  use "no partitions"
  start=$(date +%s%N)
  holdfast topic create many -p "$n" -a $address
  echo "created in $((($(date +%s%N) - start) / 1000000)) ms, the start of the command included"
  sleep 10
  use "$n partitions, never written to"
  seq 100 | awk '{print "key-" $1 ":value"}' | holdfast produce many --key-separator : -a $address 2>&1 | tail -1
  holdfast cluster status -a $address
  sleep 60
  use "$n partitions, when all rest again"
  holdfast down --dir "$cluster" > /dev/null
done
