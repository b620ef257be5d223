import { type KubeClient, KubeError } from '@windlass/kube';
import { expect, it } from 'vitest';
import { readCatalogue } from './catalogue.ts';

/** A cluster in which the API services of these groups are unavailable. */
function clusterWithout(...deadGroups: readonly string[]): KubeClient {
  const kube = {
    serves: async ({ group }: { readonly group: string }) => {
      if (!deadGroups.includes(group)) return true;
      const down = { status: 503, reason: 'ServiceUnavailable', about: 'object' } as const;
      throw new KubeError({ operation: 'list', message: '', ...down });
    },
    listAll: async () => ({ items: [] }),
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
  return kube as unknown as KubeClient;
}

it('lists the engines of other operators while the API service of one is down', async () => {
  const offers = await readCatalogue(clusterWithout('postgresql.cnpg.io'), 1_000);
  expect(offers.map(({ driver }) => driver.operator)).toEqual(['kubedb', 'kubedb', 'kubedb']);
});

it('reports an outage instead of an empty list', async () => {
  const unavailable = clusterWithout('postgresql.cnpg.io', 'kubedb.com');
  await expect(readCatalogue(unavailable, 1_000)).rejects.toBeInstanceOf(KubeError);
});
