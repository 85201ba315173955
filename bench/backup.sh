#!/bin/sh
# Measures backup and restore on three nodes on this machine, and prints a table. The arguments are sizes in MB. Needs GNU time, and
# five times the largest size of free disk.
#
#   bench/backup.sh                 # 1 GB and 10 GB
#   KINDS=batched ENCRYPT=1 bench/backup.sh 1000
#
# For each size and kind, the script fills a topic, backs it up, deletes it and restores it. In the kind batched, one producer writes as
# fast as it can. In the kind single, each record is a batch with its own append time, as if it had been sent alone; compare its rates
# with the producer of the kind batched. Rates count the bytes of values. Times of commands include the start of their JVM. Memory is
# the most that the command had resident.
#
# WARM_MB (500) is the size of a first round, which is not shown. Other variables: PARTITIONS (4), RECORD_BYTES (1000), BENCH_WORK
# (folder for all data).
. "$(dirname "$0")/lib.sh"
sizes=${*:-1000 10000}
kinds=${KINDS:-batched single}
bytes=${RECORD_BYTES:-1000}
warm=${WARM_MB:-500}

# timed create|restore: prints the seconds and the kB of memory of the command. Fails unless it has copied all records.
timed() {
  /usr/bin/time -f '%e %M' -o "$work/time" "$root/holdfast" backup "$1" "$cluster/backups" -a "$address" \
    ${ENCRYPT:+--key-file "$cluster/backup.key"} > "$work/backup.log"
  grep -q " $records records" "$work/backup.log" || { cat "$work/backup.log" >&2; exit 1; }
  cat "$work/time"
}

# Returns when the nodes have deleted the files.
delete_topic() {
  holdfast topic delete bench -a "$address" > /dev/null
  while [ -n "$(find "$cluster"/node-? -name '*.batches' -size +1024k 2> /dev/null)" ]; do sleep 1; done
}

# measure MB KIND: prints a row of the table.
measure() {
  say "$1 MB, $2"
  records=$(($1 * 1000000 / bytes))
  holdfast topic create bench --partitions "${PARTITIONS:-4}" -a "$address" > /dev/null
  filled=$("$java" -Xmx512m -XX:+UseG1GC -cp "$classpath" io.holdfast.bench.peer.BackupLoad "$address" bench "$2" "$records" "$bytes")
  saved=$(timed create)
  delete_topic
  restored=$(timed restore)
  delete_topic
  rm -rf "$cluster/backups"
  echo "$1 $2 $(echo "$filled" | sed -n 's/^seconds //p') $saved $restored" | awk '{
    printf "| %d | %s | %s | %.1f | %.0f | %.0f | %.1f | %.0f | %.0f |\n",
      $1, $2, $2 == "batched" ? sprintf("%.0f", $1 / $3) : "", $4, $1 / $4, $5 / 1000, $6, $1 / $6, $7 / 1000 }'
}

build
up backup
[ -z "${ENCRYPT:-}" ] || holdfast backup key create "$cluster/backup.key" > /dev/null
[ "$warm" = 0 ] || measure "$warm" batched > /dev/null
echo "| MB | kind | producer, MB/s | backup, s | MB/s | memory, MB | restore, s | MB/s | memory, MB |"
echo "|---|---|---|---|---|---|---|---|---|"
for size in $sizes; do
  for kind in $kinds; do measure "$size" "$kind"; done
done
