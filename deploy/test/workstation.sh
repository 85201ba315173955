# three-machines.sh puts these functions before the commands of the page, which run in a network without a route to the outside.
# shellcheck shell=sh

ssh() { command ssh -F "$SSH_CONFIG" "$@"; }
scp() { command scp -F "$SSH_CONFIG" "$@"; }

# Only package managers use the network of the host.
online() { nsenter --net="$HOST_NETWORK" "$@"; }
pip() { online pip "$@"; }
npm() { online npm "$@"; }
mvn() { online mvn "$@"; }
go() { online go "$@"; }
