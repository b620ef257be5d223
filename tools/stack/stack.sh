#!/bin/sh
# Installs what a command of the local stack needs, then runs it with the Node version that the
# project pins. The commands themselves are in TypeScript (src/main.ts). The Node of this machine
# may be too old for that, so this script must work before anything is installed.
set -eu
cd "$(dirname "$0")/../.."
export WINDLASS_STARTED_MS="$(date +%s)000"

pinned=node_modules/.bin/node
if [ -x "$pinned" ]; then
  node=$pinned
elif command -v node >/dev/null 2>&1; then
  node=node
else
  echo "Node.js is missing. Install version 26 or later, with npm. Run \`make verify\` to check all requirements." >&2
  exit 1
fi
# Node.js 20 is enough to install the pinned version.
# This syntax works in any version of Node.js. An old version can't parse the next script.
if ! "$node" -e 'process.exit(parseInt(process.versions.node, 10) >= 20 ? 0 : 1)'; then
  if ! version=$("$node" --version); then
    echo "$node can't run. If node_modules was copied from another system, delete it and run the command again." >&2
    exit 1
  fi
  echo "Node.js $version is too old. Install version 26 or later. Run \`make verify\` to check all requirements." >&2
  exit 1
fi

"$node" tools/stack/bootstrap/main.mjs "$@" || exit $?
if [ "${1-}" = prepare ] || [ ! -x "$pinned" ]; then exit 0; fi
exec "$pinned" --disable-sigusr1 tools/stack/src/main.ts "$@"
