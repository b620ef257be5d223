/** The settings of `make test-cluster`, and the paths that all suites need. See ../README.md. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

export const root = resolve(import.meta.dirname, '../../..');

const { env } = process;
const registry = env.REGISTRY ?? '';
const checkout: { readonly version: string } = JSON.parse(
  readFileSync(resolve(root, 'package.json'), 'utf8'),
);

export const settings = {
  context: env.CONTEXT ?? '',
  registry,
  version: env.VERSION || checkout.version,
  /** Empty: all suites. */
  suites: (env.ONLY ?? '').split(',').filter((name) => name !== ''),
  /** Leaves the installation of the last suite in the cluster, for debugging. */
  keep: env.KEEP === '1',
  /** A shell command that gets `off`, `on`, `cut` or `mend`, and a node's name. Empty: there is none. */
  nodePower: env.NODE_POWER ?? '',
  /** A file, folder or URL with the definitions of the Gateway API. Empty: it isn't tested. */
  gatewayCrds: env.GATEWAY_CRDS ?? '',
  /** As in `make release`, a registry on this machine needs no TLS. */
  isPlainHttp: /^(?:localhost|127\.0\.0\.1)(?:[:/]|$)/.test(registry),
};

/** Every image that isn't part of the release. Undefined: the one in the manifest. */
export const images = {
  node: env.NODE_IMAGE || `node:${process.versions.node}-bookworm-slim`,
  nginx: env.NGINX_IMAGE || 'nginx:1',
  busybox: env.BUSYBOX_IMAGE || 'busybox:1',
  redis: env.REDIS_IMAGE || 'redis:7',
  postgres: env.POSTGRES_IMAGE || undefined,
  nats: env.NATS_IMAGE || undefined,
  kinesis: env.KINESIS_IMAGE || undefined,
  dynamodb: env.DYNAMODB_IMAGE || undefined,
  cnpg: env.CNPG_IMAGE || undefined,
  cnpgPostgres: env.CNPG_POSTGRES_IMAGE || undefined,
  barman: env.BARMAN_IMAGE || undefined,
  barmanSidecar: env.BARMAN_SIDECAR_IMAGE || undefined,
  rclone: env.RCLONE_IMAGE || 'rclone/rclone:1',
  traefik: env.TRAEFIK_IMAGE || 'traefik:v3.7.1',
  prometheus: env.PROMETHEUS_IMAGE || 'prom/prometheus:v2.42.0',
  alertmanager: env.ALERTMANAGER_IMAGE || 'prom/alertmanager:v0.25.0',
  metricsServer: env.METRICS_SERVER_IMAGE || 'registry.k8s.io/metrics-server/metrics-server:v0.8.1',
  /** With the tag 1.0. Undefined: podman builds examples/shop. */
  shop: env.SHOP_IMAGE || undefined,
  /** Undefined: podman builds examples/leader-election. */
  scheduler: env.SCHEDULER_IMAGE || undefined,
  cnpgCatalog: env.CNPG_CATALOG_IMAGE || 'ghcr.io/cloudnative-pg/postgresql:18-system-trixie',
};
