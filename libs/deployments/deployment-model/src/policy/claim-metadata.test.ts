import { expect, it } from 'vitest';
import { checkSpec } from '../spec/index.ts';
import { checkMetadata } from './allow-lists.ts';
import type { SafetyPolicy } from './policy.ts';

const policy = { metadataAllowed: [] } as unknown as SafetyPolicy;

it.each([
  ['labels', 'cnpg.io/cluster', true],
  ['annotations', 'volume.kubernetes.io/selected-node', true],
  ['labels', 'backup.example.com/group', true],
  ['labels', 'tier', false],
])('gives the claim of an ephemeral volume the rules of a pod: %s %s', (kind, name, isRejected) => {
  const volumeClaimTemplate = { metadata: { [kind]: { [name]: 'a' } }, spec: {} };
  const spec = {
    image: 'a',
    replicas: 1,
    volumes: [{ name: 'a', ephemeral: { volumeClaimTemplate } }],
  };
  const fields = [...checkSpec(spec), ...checkMetadata(spec, [], policy)].map(({ field }) => field);
  const path = `volumes[0].ephemeral.volumeClaimTemplate.metadata.${kind}["${name}"]`;
  expect([...new Set(fields)]).toEqual(isRejected ? [path] : []);
});
