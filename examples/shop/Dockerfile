ARG NODE_IMAGE=node:26-bookworm-slim
FROM ${NODE_IMAGE}
WORKDIR /app
COPY package.json .
RUN npm install --no-audit --no-fund
COPY shop.js .
COPY bin bin
COPY migrations migrations
USER 1000
CMD ["bin/web"]
