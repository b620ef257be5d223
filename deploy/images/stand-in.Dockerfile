# Builds the image of a stand-in for an AWS service from an npm package. Not for production.
#   docker build -f deploy/images/stand-in.Dockerfile --build-arg PACKAGE=dynalite --build-arg VERSION=4.0.0 \
#     --build-arg PROGRAM=cli.js -t windlass/dynalite:4.0.0 .
# Use the same versions as the tests, see libs/shared/testkit/package.json.
ARG NODE_VERSION=26.15.1
ARG NODE_IMAGE=node:${NODE_VERSION}-bookworm-slim

FROM ${NODE_IMAGE} AS build
ARG PACKAGE
ARG VERSION
ARG PROGRAM
WORKDIR /src
# The packages contain their native parts already compiled, so install scripts are not needed.
RUN npm install --no-audit --no-fund --ignore-scripts ${PACKAGE}@${VERSION}
# As process 1, it would ignore SIGTERM.
RUN echo "process.once('SIGTERM', () => process.exit()); require('${PACKAGE}/${PROGRAM}');" > main.js

FROM ${NODE_IMAGE} AS run
ARG PACKAGE
ARG VERSION
ARG REVISION=unknown
LABEL org.opencontainers.image.title="windlass-${PACKAGE}" \
      org.opencontainers.image.description="Windlass: ${PACKAGE} stands in for a service of AWS" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /src/node_modules/ /app/node_modules/
COPY --from=build /src/main.js /app/main.js
USER 65532:65532
WORKDIR /app
ENTRYPOINT ["node", "--enable-source-maps", "--disable-sigusr1", "/app/main.js"]
