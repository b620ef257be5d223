import { expect, it } from 'vitest';
import { checkVolumeClaims } from './own-objects.ts';
import { listObjectNames } from './references.ts';

it.each([
  ['orders-x7k2p-1', 1],
  ['data-orders-x7k2p-0', 1],
  ['uploads', 0],
])('the claim %s of a team with a database has %i violations', (name, count) => {
  const spec = { image: 'a', replicas: 1, volumeClaims: [{ name, size: '1Gi' }] };
  const owned = listObjectNames(spec).filter((each) => each.startsWith('orders-x7k2p'));
  const databaseOwners = new Map(owned.map((each) => [each, 'self'] as const));
  const context = {
    namespace: 'shop',
    team: { isOpen: true, hosts: [] },
    present: [],
    databaseOwners,
  };
  expect(checkVolumeClaims(spec, context)).toHaveLength(count);
});
