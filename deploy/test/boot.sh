#!/bin/sh
# boot.sh IMAGE FOLDER: boots a Debian with systemd-nspawn on the bridge "lan", until SIGTERM. Its changes go to FOLDER/changes.
# machines.sh starts it in a mount namespace of its own.
set -eu
image=$1
folder=$2
name=holdfast-$$
mkdir "$folder/root" "$folder/overlay"
mount -t overlay overlay -o "lowerdir=$image,upperdir=$folder/changes,workdir=$folder/overlay" "$folder/root"

# Each systemd needs a control group of its own, and the host may have no systemd that creates one. It is below that of this process.
groups=$(
  findmnt -n -l -t cgroup2 -o TARGET | sed "s|\$|$(sed -n 's/^0:://p' /proc/self/cgroup)/$name|"
  findmnt -n -l -t cgroup -O name=systemd -o TARGET | sed "s|\$|$(sed -n 's/.*:name=systemd://p' /proc/self/cgroup)/$name|"
)
(
  for group in $groups; do
    mkdir "$group"
    echo 0 > "$group/cgroup.procs"
  done
  exec systemd-nspawn --boot --directory "$folder/root" --machine $name --network-bridge lan --keep-unit --register no \
    --link-journal no --resolv-conf off --console read-only
) &
trap 'kill $!; wait' INT TERM
wait || true
for group in $groups; do
  find "$group" -type d -delete
done
