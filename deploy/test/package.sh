#!/bin/sh
# Installs, upgrades and purges the Debian package of target/release on a machine with systemd, while both of its services run.
set -eu
# shellcheck source=sandbox.sh
. "$(dirname "$0")/sandbox.sh"
# shellcheck source=machines.sh
. "$root/deploy/test/machines.sh"

# has SERVICE PROPERTY=VALUE
has() {
  on 1 journalctl -n 20 -u "$1"
  on 1 systemctl show "$1" | grep -x "$2"
}

mirrors() {
  on 1 "echo $1 | holdfast produce orders -a 127.0.0.1:7500"
  await "the mirror has copied '$1'" on 1 "sleep 5; journalctl -n 20 -u holdfast-mirror; holdfast consume orders | grep -x $1"
}

upgrade() {
  before=$(on 1 systemctl show -P MainPID holdfast holdfast-mirror)
  on 1 dpkg -i holdfast.deb
  for process in $before; do
    on 1 test ! -e "/proc/$process" || fail "a service still runs with the old jars"
  done
}

boot 1
cat "$root"/target/release/holdfast_*_"$(dpkg --print-architecture)".deb | on 1 'cat > holdfast.deb'
on 1 'apt-get install -y ./holdfast.deb && systemctl start holdfast && holdfast cluster init'
await "the node is ready with the default settings" on 1 'sleep 5; journalctl -n 20 -u holdfast; holdfast node ready'

on 1 sh -e << 'END'
cp -R /opt/holdfast /opt/source
systemd-run /opt/source/holdfast dev --dir /srv/source --port 7500
install -d -o holdfast -m 700 /mnt/ssd/holdfast
echo 'node.data-dir: /mnt/ssd/holdfast/data' > /etc/holdfast/holdfast.yaml
systemctl restart holdfast
END
await "the node refuses to leave its data behind" has holdfast ExecMainStatus=3
await "the mirror's source runs" on 1 holdfast topic create orders -a 127.0.0.1:7500
on 1 sh -e << 'END'
runuser -u holdfast -- holdfast doctor --config /etc/holdfast/holdfast.yaml
mv /var/lib/holdfast/data /mnt/ssd/holdfast
echo 'ARGUMENTS=--from 127.0.0.1:7500 orders*' > /etc/holdfast/mirror.env
systemctl start holdfast holdfast-mirror
END
mirrors first
upgrade
mirrors second

on 1 systemctl enable holdfast holdfast-mirror
on 1 systemctl stop holdfast-mirror
upgrade
await "a stopped mirror stays stopped" has holdfast-mirror ActiveState=inactive

on 1 'systemctl start holdfast-mirror && apt-get purge -y holdfast'
await "the purge has stopped both services" on 1 '! systemctl is-active holdfast holdfast-mirror'
on 1 'test -d /mnt/ssd/holdfast/data/partitions && test ! -e /var/lib/holdfast/data' || fail "the records are not in node.data-dir"
on 1 test ! -e /opt/holdfast || fail "the purge has left /opt/holdfast"
