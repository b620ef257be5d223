import { expect, it, onTestFinished } from 'vitest';
import { createDeploymentStores } from '../stores.ts';
import { accept, change, openTestStore, scaling } from '../testing/test-store.ts';

it('reads fewer deployments and revisions if their specs are large', async () => {
  const db = await openTestStore();
  onTestFinished(() => db.close());
  const { status } = createDeploymentStores(db.postgres);
  const everything = { userId: null };
  const names = ['e', 'a', 'd', 'b', 'c'];
  const spec = { image: 'nginx:1.27', replicas: 1, annotations: { note: 'x'.repeat(240_000) } };
  for (const name of names) await accept(db.store, name, { spec });
  for (const replicas of [2, 3, 4, 5]) await change(db.store, scaling('a', replicas));
  const countRevisions = async (identifiers: readonly string[]) => {
    const found = await status.readStatuses(everything, identifiers);
    return found.map(({ request, revisions }) => `${request.identifier} ${revisions.length}`);
  };

  expect(await countRevisions(names)).toEqual(['e 1', 'a 3', 'd 1', 'b 1']);
  expect(await countRevisions(['a'])).toEqual(['a 5']);
  expect(await status.listRecentRevisions(everything, 3_600_000, 60)).toHaveLength(2);
});
