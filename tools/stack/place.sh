#!/bin/sh
# Runs a Makefile command against the target of the last `make run` or `make deploy`: this machine or a cluster.
# CLUSTER and NAMESPACE select a cluster, and CLUSTER=local this machine. The first line of output names the target.
set -eu
cd "$(dirname "$0")/../.."
command=$1

# As for all settings, the environment comes before .env. Values are read as Node.js does: without quotes and comments.
for name in CLUSTER NAMESPACE STACK KUBECONFIG SINGLE_POD ONLY; do
  if eval "[ -z \"\${$name+set}\" ]" && [ -f .env ]; then
    value=$(sed -n "s/^ *\(export  *\)*$name *= *//p" .env | tail -n 1 |
      sed -e 's/^"\([^"]*\)".*/\1/' -e t -e "s/^'\([^']*\)'.*/\1/" -e t -e 's/#.*//' -e 's/[[:space:]]*$//')
    if [ -n "$value" ]; then export "$name=$value"; fi
  fi
done

# Standard output of `make metadata FORMAT=json` is for scripts.
announce() { if [ "${FORMAT-}" = json ]; then echo "$1" >&2; else echo "$1"; fi; }

# The first value with this key in the lease consumer's values.yaml. Nothing if it is "" or 0.
chart_value() {
  sed -n "s/^ *$1: *[\"']*\([^\"' #]*\).*/\1/p" deploy/charts/lease-consumer/values.yaml | sed -e 's/^0$//' -e q
}

# `make deploy` writes its namespace, context and KUBECONFIG into this file, and `make run` deletes it. There is one for
# each stack, so that `make clean STACK=b` doesn't delete what was deployed without STACK=b.
last=.windlass/${STACK:-default}.deployed
last_namespace='' last_context='' context=''
case $command in
  run | setup)
    CLUSTER=${CLUSTER:-local}
    if [ "$CLUSTER" = local ]; then rm -f "$last"; fi
    ;;
  build | deploy)
    CLUSTER=${CLUSTER:-current}
    if [ "$CLUSTER" = local ]; then
      echo "\`make $command\` needs a cluster. Set CLUSTER to current, kind or minikube, or use \`make run\`." >&2
      exit 2
    fi
    ;;
  *)
    if [ -f "$last" ]; then
      { read -r last_namespace && read -r last_context && read -r last_kubeconfig; } <"$last"
      if [ -z "${CLUSTER-}" ]; then export CLUSTER=current context="$last_context" KUBECONFIG="$last_kubeconfig"; fi
    elif [ -n "${NAMESPACE-}" ]; then
      CLUSTER=${CLUSTER:-current}
    fi
    ;;
esac

case ${CLUSTER:-local} in
  local)
    export PLACE="this machine, stack ${STACK:-default}"
    announce "On $PLACE"
    if [ "$command" = verify ]; then exec sh tools/stack/verify.sh; fi
    exec sh tools/stack/stack.sh "$command"
    ;;
  # Resolve the context's name now, so that it can't change while the command runs.
  current)
    context=${context:-$(kubectl config current-context 2>/dev/null || true)}
    # These clusters only find the images that `make build` has loaded into them.
    case $context in
      kind-*) export CLUSTER=kind KIND_CLUSTER_NAME="${context#kind-}" ;;
      minikube) export CLUSTER=minikube MINIKUBE_PROFILE=minikube ;;
    esac
    ;;
  kind) context=kind-${KIND_CLUSTER_NAME:-kind} ;;
  minikube) context=${MINIKUBE_PROFILE:-minikube} ;;
  *) echo "CLUSTER=$CLUSTER: must be current, kind, minikube or local" >&2; exit 2 ;;
esac
# The namespace of the last `make deploy` only applies to that cluster.
if [ "$context" != "$last_context" ]; then last_namespace=; fi
namespace=${NAMESPACE:-${last_namespace:-$(chart_value namespace)}}
export NAMESPACE="${namespace:-dep-manager}" KUBE_CONTEXT="$context"
# `make deploy` and the commands for streams must use the same stream. Empty: test-stream with 30 shards.
export STREAM_NAME="${STREAM_NAME:-$(chart_value name)}" INITIAL_SHARDS="${INITIAL_SHARDS:-$(chart_value initialShardCount)}"
case $command in test-*) export INITIAL_REPLICAS="${INITIAL_REPLICAS:-$(chart_value replicaCount)}" ;; esac
# Export it even if it's empty: the last `make deploy` may have run without the KUBECONFIG that .env names now.
export KUBECONFIG="${KUBECONFIG-}"
export PLACE="the namespace $NAMESPACE of ${context:-the current cluster}"

if [ "$command" = setup ]; then
  sh deploy/deploy.sh start
  sh deploy/deploy.sh build
  command=deploy
fi
if [ "$command" = deploy ]; then
  # If the cluster is unreachable, keep the previous target.
  kubectl ${context:+--context "$context"} version >/dev/null 2>&1 ||
    { echo "kubectl can't reach a cluster. Check \`kubectl cluster-info\`, or use \`make run\`, which needs none" >&2; exit 1; }
  mkdir -p .windlass
  printf '%s\n' "$NAMESPACE" "$context" "${KUBECONFIG-}" >"$last"
fi
case $command in
  build | deploy | restart | clean) exec sh deploy/deploy.sh "$command" ;;
esac
announce "In $PLACE"
case $command in
  status | logs | leader) exec sh deploy/inspect.sh "$command" ;;
  metadata | monitor | test-*) exec sh tools/stack/stack.sh "deployed-$command" ;;
  verify) exec sh tools/stack/verify.sh cluster ;;
  run) echo '`make run` only works on this machine. Add CLUSTER=local. For a cluster, use `make setup`.' >&2; exit 1 ;;
  *) echo "\`make $command\` only works on this machine. Add CLUSTER=local." >&2; exit 1 ;;
esac
