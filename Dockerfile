# Builds the image of one app. The default is single-pod. For another one, set APP to api, worker, watcher, reconciler, lockmgr-node or
# lease-consumer:
#   docker build -t kubedb-dbaas .
#   docker build --build-arg APP=api -t windlass/api:0.1.0 .
# For lockmgr-node, also use --build-arg NODE_OPTIONS=--max-semi-space-size=16, so that calls in flight don't outlive the
# young generation. The chart and docker-compose.yml already set it.
# deploy/src/images.slow.test.ts runs the last steps without Docker.
ARG NODE_VERSION=26.15.1
ARG NODE_IMAGE=node:${NODE_VERSION}-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /src
# The packages come before the sources, so that an edit doesn't install them again. All images share these steps.
COPY package.json package-lock.json .npmrc deploy/images/write-workspaces.mjs ./
RUN node write-workspaces.mjs && npm ci
COPY . .
RUN npm run generate
# After the steps that all images share. Otherwise, each image would repeat them.
ARG APP=single-pod
ARG VERSION=0.1.0
ARG REVISION=unknown
RUN WINDLASS_VERSION=${VERSION} WINDLASS_COMMIT=${REVISION} npm run bundle -- ${APP}

# No RUN in this stage, so that `make release` can build it for other platforms without emulation.
FROM ${NODE_IMAGE} AS run
ARG APP=single-pod
ARG VERSION=0.1.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="windlass-${APP}" \
      org.opencontainers.image.description="Windlass, a control plane for Kubernetes fleets: ${APP}" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV NODE_ENV=production
# Node needs few malloc arenas. With two instead of eight per core, it uses about 3 MiB less memory.
ENV MALLOC_ARENA_MAX=2
ARG NODE_OPTIONS=
ENV NODE_OPTIONS=${NODE_OPTIONS}
COPY --from=build /src/apps/${APP}/dist/ /app/
COPY --from=build /src/LICENSE /app/LICENSE
# A number, because Kubernetes can't check whether a name means root.
USER 65532:65532
WORKDIR /app
# No shell, so that signals reach the app. A second signal ends it at once.
# SIGUSR1 would open a debugger, which the pod's other containers can reach.
ENTRYPOINT ["node", "--enable-source-maps", "--disable-sigusr1", "/app/main.js"]
