# Builds the image of the migrations: a bundle, the SQL files, and Prisma's engine, which can't be bundled.
# Run this in the root folder of the repository:
#   docker build -f deploy/images/migrations.Dockerfile -t windlass/migrations:0.1.0 .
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
RUN npm run bundle --workspace @windlass/deploy

# No RUN in this stage, so that `make release` can build it for other platforms without emulation.
FROM ${NODE_IMAGE} AS run
ARG VERSION=0.1.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="windlass-migrations" \
      org.opencontainers.image.description="Windlass, a control plane for Kubernetes fleets: migrations of the database" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV NODE_ENV=production
ENV MIGRATIONS_DIR=/app/migrations
COPY --from=build /src/deploy/dist/migrations/ /app/
COPY --from=build /src/LICENSE /app/LICENSE
# A number, because Kubernetes can't check whether a name means root.
USER 65532:65532
WORKDIR /app
ENTRYPOINT ["node", "--enable-source-maps", "--disable-sigusr1", "/app/main.js"]
