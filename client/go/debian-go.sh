#!/bin/sh
# Runs `go` without a network, on Debian's libraries. Run generate.sh first. For example:
#   client/go/debian-go.sh build -o driver holdfast.invalid/client/internal/driver
#   client/go/debian-go.sh run ./examples/go/orders
set -eu
unset CDPATH # with it, cd prints its folder
module=$(cd "$(dirname "$0")" && pwd)
path=$(dirname "$module")/target/gopath
mkdir -p "$path/src/holdfast.invalid"
ln -sfn ../../../../go "$path/src/holdfast.invalid/client"
GO111MODULE=off CGO_ENABLED=0 GOPATH=$path:/usr/share/gocode exec go "$@"
