/**
 * The locks workload once more, with client authentication, which the stack doesn't use. It has
 * three lock managers of its own, and kills or freezes their leader every few seconds.
 */
import { pause, type Random } from '@windlass/base';
import { startLockmgr, startTokenIssuer } from '@windlass/testkit';
import type { Workload } from '../workload.ts';
import { createLocksWorkload } from './locks.ts';

export async function createTenantLocksWorkload(runId: string, random: Random): Promise<Workload> {
  const issuer = await startTokenIssuer();
  const cluster = await startLockmgr({ nodes: 3, env: issuer.env });
  const token = await issuer.issue('nemesis');
  const { addresses } = cluster;
  const locks = createLocksWorkload({ addresses, components: [], random, runId, token });
  const stopping = new AbortController();
  const injectFaults = async ({ signal }: AbortController) => {
    while (!signal.aborted) {
      await pause(random.integer(5_000, 20_000), signal);
      const leader = await cluster.leader();
      const kills = random.chance(0.5);
      await (kills ? leader.kill() : leader.pause());
      await pause(random.integer(200, 5_000), signal);
      await (kills ? leader.start() : leader.resume());
    }
  };
  const faults = injectFaults(stopping);
  // check() reports it.
  faults.catch(() => undefined);
  return {
    ...locks,
    name: 'locks with clientAuth',
    stop: () => {
      stopping.abort();
      return locks.stop();
    },
    check: () => faults.then(locks.check),
    summary: async () =>
      (await locks.summary()).map((row) => ({ ...row, name: `clientAuth: ${row.name}` })),
    close: async () => {
      stopping.abort();
      await Promise.allSettled([faults, locks.close()]);
      await Promise.all([cluster.stop(), issuer.stop()]);
    },
  };
}
