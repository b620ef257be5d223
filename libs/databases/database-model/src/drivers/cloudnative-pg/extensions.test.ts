import { expect, it } from 'vitest';
import { defaultSpec } from '../../spec/types.ts';
import { cloudNativePgKinds } from './backups.ts';
import { cloudNativePgExtensions } from './extensions.ts';

const { make, read } = cloudNativePgExtensions;
const spec = { ...defaultSpec, extensions: ['vector'] };
const identity = { name: 'a', resourceName: 'a', namespace: 'a', userId: 'a', userLabel: 'a' };
const owner = { metadata: { uid: '1' } };
const made = make(cloudNativePgKinds.databases, { identity, spec, owner, encryptionSecret: null });

it.each([
  ['ready', { applied: true, observedGeneration: 2 }],
  ['working', { applied: true, observedGeneration: 1 }],
  ['working', { applied: false, extensions: [{ name: 'earlier', applied: false }] }],
  ['failed', { applied: false, extensions: [{ name: 'vector', applied: false }] }],
  ['failed', { applied: false, message: '"app" is already managed by object "other"' }],
])('is %s with the status %j', (state, status) => {
  const metadata = { ...made.metadata, generation: 2 };
  expect(read({ ...made, metadata, status }, spec)).toMatchObject({ state });
});

it("writes another list, but not into somebody else's Database", () => {
  expect(read(made, defaultSpec)).toBeNull();
  expect(read({ ...made, metadata: {} }, defaultSpec)).toMatchObject({ state: 'failed' });
});
