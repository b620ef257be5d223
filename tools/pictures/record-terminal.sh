#!/bin/sh
# Records docs/images/terminal.svg with termtosvg. The commands are the first four of the quick start, and they run on a
# new local stack, so that the revisions start at 1.
set -eu
cd "$(dirname "$0")/../.."
export STACK=recording CLUSTER=local PATH="$PWD/tools/bin:$PATH"
# Otherwise, the user's own contexts or variables could point the commands at production.
export XDG_CONFIG_HOME="$PWD/.windlass/$STACK/config"
unset WINDLASS_URL WINDLASS_TOKEN WINDLASS_USER WINDLASS_NAMESPACE

type_slowly() {
  printf '\033[32m$ '
  sleep 1
  printf '%s\n' "$1" | fold -w 2 | while IFS= read -r letters; do
    printf '%s' "$letters"
    sleep 0.04
  done
  printf '\033[0m\n'
}

# termtosvg runs this script again, in the terminal that it records.
if [ "${1-}" = play ]; then
  sed -n 's/^\$ //p' docs/getting-started/quick-start.md | head -n 4 | while IFS= read -r command; do
    type_slowly "$command"
    # The second command is meant to fail.
    sh -c "$command" </dev/tty || true
    echo
    sleep 2
  done
  exit
fi

command -v termtosvg >/dev/null || { echo 'termtosvg is missing. Install it with apt or pipx.' >&2; exit 1; }
trap 'make clean' EXIT
make clean run TOUR=0 STREAMS=off
# termtosvg stops at the end of its input, so it reads from a pipe that stays open and empty.
keyboard=.windlass/$STACK/keyboard
mkfifo "$keyboard"
termtosvg docs/images/terminal.svg --command 'sh tools/pictures/record-terminal.sh play' \
  --screen-geometry 100x20 --template window_frame --max-frame-duration 1500 --loop-delay 8000 0<>"$keyboard"
