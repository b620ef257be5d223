#!/bin/sh
# Installs what a command of the local stack needs, then runs it with the Node version that the
# project pins. The commands themselves are in TypeScript (src/main.ts). This script must work
# before anything is installed.
set -eu
cd "$(dirname "$0")/../.."
export WINDLASS_STARTED_MS="$(date +%s)000"

pinned=node_modules/.bin/node
if [ -x "$pinned" ] && ! "$pinned" --version >/dev/null 2>&1; then
  echo "$pinned can't run. If node_modules was copied from another system, delete it and run the command again." >&2
  exit 1
fi
# This syntax works in any version of Node.js.
is_current() { "$1" -e 'process.exit(parseInt(process.versions.node, 10) >= 26 ? 0 : 1)' 2>/dev/null; }
# After an update of the checkout, the installed version can be an older one.
if is_current "$pinned"; then
  node=$pinned
elif is_current node; then
  node=node
else
  if version=$(node --version 2>/dev/null); then problem="$version is too old"; else problem="is missing"; fi
  echo "Node.js $problem. Install version 26 or later, with npm. Run \`make verify\` to check all requirements." >&2
  exit 1
fi

"$node" tools/stack/bootstrap/main.mjs "$@" || exit $?
if [ "${1-}" = prepare ] || [ ! -x "$pinned" ]; then exit 0; fi
exec "$pinned" --disable-sigusr1 tools/stack/src/main.ts "$@"
