#!/bin/sh
# Uses Mosquitto's programs with their default settings. Arguments: the addresses of two servers of a cluster. Prints "passed".
set -eu
first=$1 second=$2
publish() { mosquitto_pub -h "${first%:*}" -p "${first#*:}" "$@"; }
subscribe() { mosquitto_sub -h "${second%:*}" -p "${second#*:}" -W 100 "$@"; }
expect() { [ "$1" = "$2" ] || { echo "expected: $1"; echo "got: $2"; exit 1; }; }

for version in 31 311 5; do
  publish -V $version -t "sh/$version/state" -m on -r -q 1
  expect "sh/$version/state on 1" "$(subscribe -V $version -t "sh/$version/#" -C 1 -F '%t %p %r')"

  for qos in 1 2; do
    set -- -V $version -c -i "sh-$version-$qos" -t "sh/lines/$version/$qos" -q $qos
    subscribe "$@" -E
    seq 10 | publish -V $version -t "sh/lines/$version/$qos" -q $qos -l
    expect "$(seq 10)" "$(subscribe "$@" -C 10)"
  done
done

# At QoS 0, only a subscriber that is connected gets a message.
(while publish -t sh/live -m tick; do sleep 0.2; done) &
ticker=$!
trap 'kill $ticker' EXIT
expect tick "$(subscribe -t sh/live -C 1)"
echo passed
