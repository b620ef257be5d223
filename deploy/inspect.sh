#!/bin/sh
# Shows what Windlass does in a cluster, whether `make deploy` or the charts have installed it.
#   make status|logs|leader
# tools/stack/place.sh selects the target, and runs this script.
set -eu

windlass=app.kubernetes.io/part-of=windlass

kube() {
  kubectl ${KUBE_CONTEXT:+--context "$KUBE_CONTEXT"} -n "$NAMESPACE" "$@"
}

has_pods() {
  [ -n "$(kube get pod -l "$1" -o name)" ]
}

status() {
  found=$(kube get deployment,statefulset,job,pod -l "$windlass") || found=
  if [ -z "$found" ]; then
    echo "\`make deploy\` installs Windlass there. For this machine, add CLUSTER=local" >&2
    exit 1
  fi
  echo "$found"
  for kind in deployment statefulset; do
    kube rollout status "$kind" -l "$windlass" --timeout=5s >/dev/null 2>&1 ||
      { echo 'Not everything is ready' >&2; exit 1; }
  done
}

# APP is a pod, or the name of an app. In the single pod, it can also be one of the four apps.
logs() {
  if [ -t 1 ]; then follow=true; else follow=false; fi
  set -- --prefix --ignore-errors --max-log-requests=50 --tail="${LINES_MAX:-200}" --follow="${FOLLOW:-$follow}"
  if [ -z "${APP-}" ]; then kube logs -l "$windlass" "$@"; return; fi
  if [ -n "$(kube get pod "$APP" --ignore-not-found -o name)" ]; then kube logs "$APP" "$@"; return; fi
  # With the charts, the instance is the release, and the component is the app.
  for key in name instance component; do
    selector=$windlass,app.kubernetes.io/$key=$APP
    if has_pods "$selector"; then kube logs -l "$selector" "$@"; return; fi
  done
  case $APP in
    api | worker | watcher | reconciler)
      for selector in app.kubernetes.io/name=kubedb-dbaas "$windlass,app.kubernetes.io/component=windlass"; do
        if has_pods "$selector"; then kube logs -l "$selector" "$@" | grep "\"part\":\"$APP\""; return; fi
      done
      ;;
  esac
  echo "APP=$APP: there is no such pod or app; see \`make status\`" >&2
  exit 1
}

leader() {
  case ${CLEAR:-0} in
    0 | false) option=--leader ;;
    *) option=--clear-leader ;;
  esac
  from_chart=$(kube get deployment -l "$windlass,app.kubernetes.io/component in (reconciler, windlass)" -o name | head -n 1)
  kube exec "${from_chart:-deployment/kubedb-dbaas}" -- node /app/main.js "$option"
}

"$1"
