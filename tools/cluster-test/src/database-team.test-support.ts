/** The platform chart with CloudNativePG and one team, which has all its default boundaries. */
import { afterAll, beforeAll } from 'vitest';
import { createBucket, getEndpoint, saveKey } from './bucket.ts';
import { installOperator, installPlugin } from './cloudnative-pg.ts';
import { installPlatform } from './install.ts';
import { settings } from './settings.ts';

const team = {
  owners: { accounts: ['ada'] },
  deployers: { accounts: ['linus'] },
  responders: { accounts: ['ken'] },
};

/**
 * Registers the hooks of a suite. `ada` is the team's owner, `linus` a deployer and `ken` a
 * responder. With backups, the namespace is also the ID and the folder of the bucket's key.
 */
export function installDatabaseTeam(namespace: string, { hasBackups = false } = {}): void {
  let removeOperator: (() => Promise<void>) | undefined;
  let removePlugin: (() => Promise<void>) | undefined;
  beforeAll(async () => {
    removeOperator = await installOperator();
    const worker = { settings: { IGNORE_MISSING_METRICS: true } };
    const key = { id: namespace, folder: namespace };
    if (hasBackups) [removePlugin] = await Promise.all([installPlugin(), createBucket([key])]);
    const backups = { bucket: 's3://backups', endpointURL: getEndpoint(key) };
    const entry = { ...team, ...(hasBackups && { backups }) };
    await installPlatform({ worker, teams: { [namespace]: entry } });
    if (hasBackups) await saveKey(namespace, key);
  });
  afterAll(async () => {
    if (settings.keep) return;
    await removeOperator?.();
    await removePlugin?.();
  });
}
