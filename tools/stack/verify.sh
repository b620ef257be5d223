#!/bin/sh
# `make verify`: checks the required programs, and explains how to install missing ones. It must work
# before anything is installed, so it is a shell script. Exits with 0 if the local stack can run, or with the argument
# `cluster`, if `make build-and-deploy` can.
set -u
cd "$(dirname "$0")/../.."

missing=0
if [ "${1-}" = cluster ]; then
  stack=optional cluster=needed what='All requirements are met. To deploy Windlass, run: make build-and-deploy'
else
  stack=needed cluster=optional what='All requirements are met. To start Windlass, run: make run'${ONLY:+ ONLY=$ONLY}
fi

# number TEXT: the first version number in the text, such as 1.26.8
number() { printf '%s\n' "$1" | sed -n 's/^[^0-9]*\([0-9][0-9]*\(\.[0-9][0-9]*\)*\).*/\1/p' | head -n 1; }

# at_least HAVE WANT: compares versions, number by number
at_least() {
  awk -v have="$1" -v want="$2" 'BEGIN {
    count = split(want, minimum, "."); split(have, had, ".");
    for (part = 1; part <= count; part++) {
      if (had[part] + 0 > minimum[part] + 0) exit 0;
      if (had[part] + 0 < minimum[part] + 0) exit 1;
    }
    exit 0;
  }'
}

# check LABEL NEED WANT HINT COMMAND...: NEED is `needed` or `optional`, WANT a version or `any`
check() {
  label=$1 need=$2 want=$3 hint=$4
  shift 4
  # The programs in tools/bin are installed or compiled when they first run, which can take minutes.
  if [ "$(command -v "$1")" -ef tools/bin/kubectl ]; then
    printf '  ok       %-10s in tools/bin\n' "$label"
    return 0
  fi
  if ! command -v "$1" >/dev/null 2>&1; then
    state="missing"
  else
    output=$("$@" 2>&1 </dev/null | head -n 5)
    have=$(number "$output")
    if [ -z "$have" ]; then
      state="found, but \`$*\` prints no version"
      [ "$want" = any ] && { printf '  ok       %-10s %s\n' "$label" "$state"; return 0; }
    elif [ "$want" != any ] && ! at_least "$have" "$want"; then
      state="$have is too old"
    else
      printf '  ok       %-10s %s\n' "$label" "$have"
      return 0
    fi
  fi
  if [ "$need" = needed ]; then
    missing=$((missing + 1))
    printf '  MISSING  %-10s %s: %s\n' "$label" "$state" "$hint"
  else
    printf '  -        %-10s %s: %s\n' "$label" "$state" "$hint"
  fi
  return 1
}

go_version=$(sed -n 's/^go \([0-9.]*\)$/\1/p' tools/infra/go.mod)

echo "For the local stack (make run):"
check make needed 3.81 "install GNU make, with your system's package manager" make --version
check node "$stack" 26 "install Node.js 26 or later" node --version
check npm "$stack" any "it comes with Node.js" npm --version
if [ "${ONLY-}" = locks ]; then go=optional; else go=$stack; fi
check go "$go" "$go_version" "install Go $go_version or later; the first start compiles some of the local servers" go version
check micromamba optional any "with it, the first start downloads Kubernetes, and is minutes faster" micromamba --version
echo
echo "To install Windlass in a cluster (see docs/getting-started/install.md). The local stack doesn't need these:"
check docker "$cluster" any "install Docker to build images, or Podman with the command docker" docker version --format '{{.Client.Version}}'
check kubectl "$cluster" any "install it, or use tools/bin/kubectl" kubectl version --client
check helm optional 3 "install Helm 3 or 4, or use tools/bin/helm" helm version --short
check minikube optional any "install Minikube, or kind, for a cluster on this machine" minikube version --short
check kind optional any "install kind, or Minikube, for a cluster on this machine" kind version
echo
if [ "$missing" -gt 0 ]; then
  echo "Missing requirements: $missing"
  exit 1
fi
echo "$what"
