# Builds the image of the service `cluster` of docker-compose.yml: the simulated Kubernetes of `make run`. Not for production.
ARG NODE_VERSION=26.15.1
ARG NODE_IMAGE=node:${NODE_VERSION}-bookworm-slim

# The programs of the parts `kubernetes` and `kwok` in libs/shared/testkit/src/servers/pins.ts. This stage doesn't run the
# TypeScript that compiles them for `make run`, because an edit of the sources would then compile Kubernetes again.
FROM golang:1.27-bookworm AS servers
WORKDIR /src
COPY tools/infra/go.mod tools/infra/go.sum ./
COPY tools/infra/kubernetes kubernetes
ARG PACKAGES="./kubernetes go.etcd.io/etcd/server/v3 sigs.k8s.io/kwok/cmd/kwok"
ARG STAGES="node/fast node/heartbeat-with-lease pod/chaos pod/general"
ENV CGO_ENABLED=0 GOGC=400 GOFLAGS=-buildvcs=false
# Go gives up at the first interrupted download. Without inlining and debugging information, it compiles a third faster.
# Clients reject an API server without a version. The caches would add gigabytes to the layer.
RUN set -eu; \
    for attempt in 1 2 3 4; do go list -deps ${PACKAGES} >/dev/null && break; sleep $attempt; done; \
    version=$(go list -m -f '{{.Version}}' k8s.io/kubernetes); \
    go build -gcflags='all=-l -dwarf=false' -ldflags="-s -w -X k8s.io/component-base/version.gitVersion=$version" -o /servers/bin/ ${PACKAGES}; \
    mv /servers/bin/server /servers/bin/etcd; \
    for name in kube-apiserver kube-controller-manager kube-scheduler kubectl; do ln -s kubernetes /servers/bin/$name; done; \
    kwok=$(go list -m -f '{{.Dir}}' sigs.k8s.io/kwok); \
    for stage in ${STAGES}; do install -m 644 -D -t /servers/stages/$stage $kwok/kustomize/stage/$stage/*.yaml; done; \
    rm /servers/stages/*/*/kustomization.yaml; \
    go clean -cache -modcache

FROM ${NODE_IMAGE} AS run
WORKDIR /src
# The packages come before the sources, so that an edit doesn't install them again. All images share these steps.
COPY package.json package-lock.json .npmrc deploy/images/write-workspaces.mjs ./
RUN node write-workspaces.mjs && npm ci
# The stand-in for KubeDB starts real PostgreSQL servers, whose user needs a name.
RUN useradd --uid 65532 --home-dir /var/lib/windlass windlass && install -d -o windlass /var/lib/windlass /run/cluster
COPY --from=servers /servers /servers
COPY --chown=65532 libs libs
COPY --chown=65532 proto proto
COPY --chown=65532 tools tools
# KUBECONFIG is for `docker compose exec cluster kubectl`.
ENV PATH=/servers/bin:$PATH WINDLASS_INFRA=path KUBECONFIG=/run/cluster/kubeconfig
USER 65532
ENTRYPOINT ["node", "--disable-sigusr1", "tools/stack/src/container/main.ts"]
