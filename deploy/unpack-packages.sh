#!/bin/sh
# Unpacks the packages for Python, Node.js and Go of a commit into FOLDER/client, and generates their stubs. It needs no network,
# because it uses the tools and libraries of this checkout: run .ci/install first.
set -eu
unset CDPATH # with it, cd prints its folder
commit=${1:?usage: deploy/unpack-packages.sh COMMIT FOLDER}
mkdir -p "${2:?usage: deploy/unpack-packages.sh COMMIT FOLDER}"
out=$(cd "$2" && pwd)
cd "$(dirname "$0")/.."

git archive --output="$out/packages.tar" "$commit" client/python client/node client/go proto/src/main/protobuf
tar -x -f "$out/packages.tar" -C "$out"
rm "$out/packages.tar"

ln -sfn "$PWD/client/node/node_modules" "$out/client/node/node_modules"
# The TypeScript of this checkout needs a setting that the package of version 0.3 lacks.
git show "$commit:client/node/tsconfig.json" | sed '/"rootDir"/d; s/"outDir"/"rootDir": "src", &/' > "$out/client/node/tsconfig.json"
(cd "$out/client/node" && node build.mjs)

[ -d proto/target/imports ] || ./mvnw -q -pl proto antrun:run@imports
mkdir -p "$out/proto/target"
ln -sfn "$PWD/proto/target/imports" "$out/proto/target/imports"
"$out/client/go/generate.sh"
