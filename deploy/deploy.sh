#!/bin/sh
# Deploys Windlass to a cluster for development: the apps, lease consumers, and their servers. For production, use the charts.
#   make setup|build|deploy|restart|clean
# NAMESPACE  namespace to use; default: dep-manager
# CLUSTER    current (default): the current cluster of kubectl; kind or minikube: `setup` also starts it, and `build` loads the images
# SINGLE_POD 1: `deploy` runs API, worker, watcher and reconciler in one process
# APP        `restart` only restarts this Deployment or StatefulSet
# DATA       delete: `clean` also deletes the volumes
# tools/stack/place.sh selects the target, and runs this script.
set -eu
cd "$(dirname "$0")/.."

namespace=${NAMESPACE:-dep-manager}
cluster=${CLUSTER:-current}
label=windlass.dev/deployed-by=make
release=windlass-dev
app=kubedb-dbaas:latest
migrations=$(sed -n 's/^ *image: //p' deploy/kubernetes/migrations-job.yaml)

context=${KUBE_CONTEXT-}
place=${PLACE:-the namespace $namespace of the current cluster}

kube() {
  kubectl ${context:+--context "$context"} -n "$namespace" "$@"
}

run_helm() {
  "$(command -v helm || echo tools/bin/helm)" ${context:+--kube-context "$context"} -n "$namespace" "$@"
}

# Prints a file with this namespace instead of the two that the files name.
in_namespace() {
  sed -e "s/dep-manager/$namespace/" -e t -e "s/kds-test/$namespace/" "$1"
}

# Applies a manifest in this namespace, with further options for kubectl. `clean` finds the objects by their label.
apply() {
  file=$1
  shift
  in_namespace "$file" |
    kubectl label --local -f - "$label" -o json | kube apply -f - "$@"
}

# Builds an image from the root folder. The other arguments are options of `docker build`.
image() {
  docker build -t "$@" .
  images="$images $1"
}

# Starts the cluster, unless it is running. Calico enforces the NetworkPolicies of the servers.
start() {
  installed docker
  case $cluster in
    kind) installed kind; kind get clusters | grep -qxF "${context#kind-}" || kind create cluster ;;
    minikube) installed minikube; minikube status >/dev/null || minikube start --cpus=4 --memory=6g --cni=calico ;;
  esac
}

installed() {
  command -v "$1" >/dev/null || { echo "$1 is missing. Install it, or use \`make run\`, which needs no cluster" >&2; exit 1; }
}

# All images that the charts and the manifests name, except public ones.
build() {
  installed docker
  docker info >/dev/null 2>&1 || { echo "Docker isn't running. Start it, or use \`make run\`, which needs no cluster" >&2; exit 1; }
  echo "Building the images for $place"
  images=
  version=${migrations#*:}
  image "$app"
  for name in single-pod api worker watcher reconciler lockmgr-node lease-consumer; do
    image "windlass/$name:$version" --build-arg "APP=$name"
  done
  # The default of the chart lockmgr, when it is installed on its own.
  image lockmgr:latest --build-arg APP=lockmgr-node
  image "$migrations" -f deploy/images/migrations.Dockerfile
  stand_in kinesis-local 0.6.2 main.js
  stand_in dynalite 4.0.0 cli.js
  case $cluster in
    kind) kind load docker-image $images ;;
    minikube) minikube image load $images ;;
  esac
}

# Builds the image of a stand-in for AWS: package, version, and program in the package.
stand_in() {
  image "windlass/$1:$2" -f deploy/images/stand-in.Dockerfile \
    --build-arg "PACKAGE=$1" --build-arg "VERSION=$2" --build-arg "PROGRAM=$3"
}

deploy() {
  echo "Deploying to $place"
  apply deploy/kubernetes/postgres/postgres.yaml
  apply deploy/kubernetes/nats/nats.yaml
  kube rollout status statefulset/postgres statefulset/nats --timeout=5m
  case $(echo "${SINGLE_POD-}" | tr '[:upper:]' '[:lower:]') in
    1 | true | yes | on) remove_apps; deploy_single_pod; api='kubedb-dbaas 8000' ;;
    *) remove_single_pod; deploy_apps; api='windlass-api 8000:80' ;;
  esac
  deploy_streams
  echo "To use the API: kubectl -n $namespace port-forward service/$api"
}

deploy_apps() {
  chart=deploy/charts/platform
  # The annotation restarts the pods, because a new image has the same name.
  for name in migrations api worker watcher reconciler; do
    set -- "$@" --set "$name.commonLabels.windlass\.dev/deployed-by=make" \
      --set-string "$name.podAnnotations.windlass\.dev/deployed-at=$(date +%s)"
  done
  run_helm upgrade --install "$release" "$chart" -f "$chart/values-dev.yaml" "$@" --wait --wait-for-jobs --timeout=10m
}

remove_apps() {
  run_helm uninstall "$release" --ignore-not-found >/dev/null
}

deploy_single_pod() {
  # A Job can't be changed, and each release has new migrations.
  kube delete job windlass-migrations --ignore-not-found
  apply deploy/kubernetes/migrations-job.yaml
  kube wait --for=condition=complete --timeout=10m job/windlass-migrations
  known=$(kube get deployment kubedb-dbaas --ignore-not-found -o name)
  # Without -n, because its RoleBinding is in another namespace.
  apply deploy/kubernetes/kubedb-dbaas.yaml -n ''
  # The name of the image is always the same, so a new image needs a restart.
  if [ -n "$known" ]; then kube rollout restart deployment/kubedb-dbaas; fi
  kube rollout status deployment/kubedb-dbaas --timeout=5m
}

# Only if `make deploy` has created it.
remove_single_pod() {
  if [ -z "$(kube get serviceaccount -l "$label" --field-selector metadata.name=kubedb-dbaas -o name)" ]; then return; fi
  kube delete deployment,service,poddisruptionbudget,serviceaccount kubedb-dbaas --ignore-not-found
  kube delete rolebinding "kubedb-dbaas.$namespace" --ignore-not-found -n default
  kube delete clusterrolebinding "kubedb-dbaas.$namespace" --ignore-not-found
  kube delete clusterrole "kubedb-dbaas.$namespace" "kubedb-dbaas-edit.$namespace" --ignore-not-found
}

# The lease consumers, with stand-ins for Kinesis and DynamoDB. place.sh has read their stream from values.yaml.
deploy_streams() {
  chart=deploy/charts/lease-consumer
  apply deploy/kubernetes/aws/aws.yaml
  # The annotation restarts the pods, because a new image has the same name.
  in_namespace "$chart/values-kds-test.yaml" |
    run_helm upgrade --install kds-consumer "$chart" -f - \
      ${STREAM_NAME:+--set-string "consumer.stream.name=$STREAM_NAME"} \
      ${INITIAL_SHARDS:+--set "consumer.stream.initialShardCount=$INITIAL_SHARDS"} \
      --labels "$label" --set "commonLabels.windlass\.dev/deployed-by=make" \
      --set-string "podAnnotations.windlass\.dev/deployed-at=$(date +%s)" --wait --timeout=5m
}

restart() {
  echo "Restarting what is deployed in $place"
  # The servers keep running, because the stand-ins for AWS would lose their data.
  which=metadata.name!=postgres,metadata.name!=nats,metadata.name!=kinesis,metadata.name!=dynamodb
  if [ -n "${APP-}" ]; then which=metadata.name=$APP; fi
  objects=$(kube get deployment,statefulset -l "$label" --field-selector "$which" -o name)
  if [ -z "$objects" ]; then echo "Found nothing to restart: see \`make status\`" >&2; exit 1; fi
  for object in $objects; do kube rollout restart "$object"; done
  for object in $objects; do kube rollout status "$object" --timeout=5m; done
}

clean() {
  echo "Removing what is deployed in $place"
  remove_apps
  remove_single_pod
  kube delete -l "$label" \
    deployment,statefulset,job,service,networkpolicy,configmap,secret,serviceaccount,role,rolebinding,poddisruptionbudget
  if [ "${DATA:-}" = delete ]; then
    kube delete persistentvolumeclaim -l 'app.kubernetes.io/name in (postgres, nats)'
  else
    echo "The volumes are kept. To delete them too, run the same command with DATA=delete"
  fi
}

case ${1-} in
  start | build | deploy | restart | clean) "$1" ;;
  *) sed -n 's/^#   //p' "$0" >&2; exit 2 ;;
esac
