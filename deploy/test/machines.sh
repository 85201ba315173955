# Part of the tests in this folder, after sandbox.sh: machines with Debian, systemd, sshd and Java, each in namespaces of its own.
# The test's namespace is the workstation, 10.0.0.254. Needs the packages mmdebstrap, systemd-container and openssh-client.
# shellcheck shell=sh disable=SC2154 # the variables are those of sandbox.sh
image=$cache/debian-trixie
if [ ! -d "$image" ]; then
  mkdir -p "$cache"
  mmdebstrap --variant=apt --include=systemd-sysv,dbus,openssh-server,openjdk-25-jre-headless trixie "$image.$$"
  mv "$image.$$" "$image"
fi

isolated ip link add lan address 02:00:00:00:00:fe type bridge
isolated ip address add 10.0.0.254/24 dev lan
isolated ip link set lan up

ssh-keygen -q -t ed25519 -N '' -f "$work/key"
echo "10.0.0.* $(cat "$image/etc/ssh/ssh_host_ed25519_key.pub")" > "$work/known-hosts"
printf '%s\n' "IdentityFile $work/key" "IdentitiesOnly yes" "UserKnownHostsFile $work/known-hosts" "BatchMode yes" > "$work/ssh-config"

# on NUMBER COMMAND...
on() {
  machine=$1
  shift
  isolated ssh -F "$work/ssh-config" "root@10.0.0.$machine" "$@"
}

# Starts the machine 10.0.0.NUMBER.
boot() {
  files=$work/machine-$1/changes
  install -D -m 600 "$work/key.pub" "$files/root/.ssh/authorized_keys"
  mkdir -p "$files/etc/apt" "$files/etc/systemd/network" "$files/etc/systemd/system.conf.d" "$files/etc/systemd/system/multi-user.target.wants"
  # It cannot reach Debian's servers.
  : > "$files/etc/apt/sources.list"
  printf '%s\n' '[Match]' Name=host0 '[Network]' "Address=10.0.0.$1/24" > "$files/etc/systemd/network/10-lan.network"
  ln -s /lib/systemd/system/systemd-networkd.service "$files/etc/systemd/system/multi-user.target.wants"
  # The machines share the memory and the processors of this one.
  printf '%s\n' '[Manager]' 'DefaultEnvironment="HOLDFAST_JAVA_OPTS=-Xmx512m -XX:MaxDirectMemorySize=1g -XX:TieredStopAtLevel=1"' \
    > "$files/etc/systemd/system.conf.d/java.conf"
  start "machine-$1" unshare --mount "$root/deploy/test/boot.sh" "$image" "$work/machine-$1"
  await "machine $1 has booted" on "$1" true
}
