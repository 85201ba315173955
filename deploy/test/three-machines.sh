#!/bin/sh
# Runs the commands of docs/guide/three-machines.md with a copy of target/release, and checks what they print.
set -eu
# shellcheck source=sandbox.sh
. "$(dirname "$0")/sandbox.sh"
# shellcheck source=machines.sh
. "$root/deploy/test/machines.sh"

# printed COUNT EXPRESSION
printed() {
  count=$(grep -c -E "$2" "$work/page.log" || true)
  [ "$count" = "$1" ] || fail "$count lines match '$2', and not $1"
}

for number in 1 2 3; do
  boot $number
done
{
  cat "$root/deploy/test/workstation.sh"
  awk '/^```/ { inside = /sh$/; next } inside' "$root/docs/guide/three-machines.md"
  echo 'as_shop holdfast topic delete orders 2>&1 || echo "shop is no administrator"'
} > page.sh

mkdir workstation
cp -R "$root/target/release" workstation
cd workstation
use_maven_without_holdfast
unset HOLDFAST_ADDRESS HOLDFAST_CONTEXT HOLDFAST_CERTIFICATES HOLDFAST_USER HOLDFAST_API_KEY
export XDG_CONFIG_HOME="$work/config" SSH_CONFIG="$work/ssh-config" HOST_NETWORK=/proc/$$/ns/net
{ isolated timeout --foreground 1h bash -e -o pipefail ../page.sh < /dev/null 2>&1 && echo "the page has ended"; } | tee ../page.log

printed 1 '^the page has ended$'
for order in 0 1 2 3 4 5 6 7 8 9; do
  printed 8 "customer-. order $order\$"
done
printed 1 '10\.0\.0\.1:7400 .* unreachable'
printed 1 '^80$'
printed 1 '^kill +passed '
printed 1 "^holdfast topic delete: .*'shop'"
printed 1 '^shop is no administrator$'
echo "ok: the page works"
