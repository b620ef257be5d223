ARG NODE_IMAGE=node:26-bookworm-slim
FROM ${NODE_IMAGE}
WORKDIR /app
COPY package.json windlass-lock-client-*.tgz ./
RUN npm install --no-audit --no-fund ./windlass-lock-client-*.tgz
COPY scheduler.js .
USER 1000
CMD ["node", "scheduler.js"]
