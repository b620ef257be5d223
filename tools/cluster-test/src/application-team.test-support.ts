/** The platform chart with all that an application uses: Traefik, Prometheus, CloudNativePG, locks. */
import { afterAll, beforeAll } from 'vitest';
import { installKubeletMetrics, installTraefik, prometheusUrl, removeAddOns } from './add-ons.ts';
import { installOperator } from './cloudnative-pg.ts';
import { installPlatform } from './install.ts';
import { provideShopImage } from './podman.ts';
import { images, settings } from './settings.ts';

/** The image of examples/shop. */
export const shopImage = images.shop ?? `${settings.registry}/shop:1.0`;

const values = {
  global: { locks: true },
  api: { settings: { INGRESS_CLASS: 'traefik', PROMETHEUS_URL: prometheusUrl } },
  worker: { settings: { INGRESS_CLASS: 'traefik', IGNORE_MISSING_METRICS: true } },
};

const members = {
  owners: { accounts: ['ada'] },
  deployers: { accounts: ['linus'] },
  responders: { accounts: ['ken'] },
};

/**
 * Registers the hooks of a suite. `ada` is the team's owner, `linus` a deployer and `ken` a
 * responder. The team's hosts are `*.NAMESPACE.example.com`.
 *
 * @param fields further fields of the team's entry in the chart's values
 */
export function installApplicationTeam(namespace: string, fields: object = {}): void {
  let removeOperator: (() => Promise<void>) | undefined;
  beforeAll(async () => {
    await installTraefik();
    [removeOperator] = await Promise.all([
      installOperator(),
      installKubeletMetrics(),
      provideShopImage(),
    ]);
    const team = { ...members, hosts: [`*.${namespace}.example.com`], ...fields };
    await installPlatform({ ...values, teams: { [namespace]: team } });
  });
  afterAll(async () => {
    if (settings.keep) return;
    await removeOperator?.();
    await removeAddOns();
  });
}
