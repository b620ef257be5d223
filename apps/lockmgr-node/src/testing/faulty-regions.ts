/** Runs nine nodes in three regions, and clients during faults. Then checks the result. */
import { createDistance, startRegions } from '@windlass/testkit';
import { startClientAuth } from './client-auth.ts';
import { type FaultRun, runUnderFaults } from './fault-run.ts';
import { type CutOff, regionFaults } from './region-faults.ts';

/** Half of the round-trip time between two regions. */
const oneWayMs = 10;
const operatorToken = 'a-token-of-operators';

export type FaultyRegionsOptions = {
  readonly seed: number;
  readonly durationMs: number;
  /** A bundle to run instead of the app's source. */
  readonly program?: string;
};

/** Rejects if a client saw something impossible, or a fault affected locks of another region. */
export async function runFaultyRegions(options: FaultyRegionsOptions): Promise<FaultRun> {
  const { durationMs, seed } = options;
  await using auth = await startClientAuth(seed);
  const { credentials } = auth;
  const distance = createDistance(oneWayMs);
  const regions = await startRegions({
    ...options,
    sizes: { east: 3, south: 3, west: 3 },
    env: { ...auth.env, ADMIN_TOKEN: operatorToken },
    seenAt: distance.to,
  });
  const cutOff: CutOff = (region) => {
    const names = Object.entries(regions.clusters).map(([name, cluster]) => ({ name, cluster }));
    const own = names.find(({ cluster }) => cluster === region)?.name ?? '';
    return distance.cut(names.flatMap(({ name }) => [`${own}-${name}`, `${name}-${own}`]));
  };
  try {
    return await runUnderFaults({
      addresses: regions.addresses,
      scope: 'global',
      faults: regionFaults(regions, operatorToken, cutOff, credentials),
      credentials,
      seed,
      durationMs,
    });
  } finally {
    await regions.stop();
    distance.close();
  }
}
