#!/bin/sh
# Compares logins with passwords and with tokens (RSA, 2048 bits) on three nodes. Each is one request of HTTP on a new connection without
# TLS. The kinds take turns, for LOGINS (300) users after as many for a warm-up. Takes about 2 minutes.
#
#   bench/logins.sh
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"

build
mkdir -p "$work"
rm -rf "$work/logins"
echo '{"keys": []}' > "$work/keys.json"
trap 'down_nodes logins' EXIT
trap 'exit 1' INT TERM
HOLDFAST_SECURITY_PLAINTEXT=login HOLDFAST_SECURITY_TOKENS_ISSUER=bench HOLDFAST_SECURITY_TOKENS_KEYS=$work/keys.json \
  HOLDFAST_SECURITY_TOKENS_USER_PREFIX=sso. HOLDFAST_SECURITY_TOKENS_ROLES_CLAIM=groups \
  "$root/holdfast" up --secure --dir "$work/logins" --port 21400 > "$work/up.log"
"$java" -cp "$classpath" io.holdfast.bench.peer.LoginLoad api=127.0.0.1:21400 http=127.0.0.1:21402 \
  certificates="$work/logins/certificates/admin" keys="$work/keys.json" logins="${LOGINS:-300}"
