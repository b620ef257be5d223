import { expect, it } from 'vitest';
import type { DeploymentSpec } from '../spec/types.ts';
import { describeSpecUse } from './describe-use.ts';

it('names each image and Secret once, and no value', () => {
  const spec: DeploymentSpec = {
    image: 'web:2',
    replicas: 1,
    env: [
      { name: 'PLAIN', value: 'hunter2' },
      { name: 'URL', secretKeyRef: { name: 'orders-url', key: 'url' } },
    ],
    envFrom: [{ secretRef: { name: 'shop', optional: true } }],
    containers: [{ name: 'proxy', image: 'proxy:1', envFrom: [{ secretRef: { name: 'mesh' } }] }],
    initContainers: [{ name: 'init', image: 'web:2', envFrom: [{ secretRef: { name: 'seed' } }] }],
    volumes: [
      { name: 'keys', secret: { secretName: 'keys' } },
      { name: 'all', projected: { sources: [{ secret: { name: 'projected' } }] } },
      { name: 'model', image: { reference: 'model:3' } },
    ],
    imagePullSecrets: ['registry'],
    ingress: { host: 'shop.example.com', tlsSecret: 'tls' },
  };
  expect(describeSpecUse(spec)).toBe(
    'Images: web:2, proxy:1, model:3; Secrets: orders-url, shop, mesh, seed, keys, projected, registry, tls',
  );
});

it('has a bounded length', () => {
  const imagePullSecrets = Array.from({ length: 150 }, (_, index) => `s${index}`);
  const text = describeSpecUse({ image: 'x'.repeat(9_000), replicas: 1, imagePullSecrets });
  expect(text).toMatch(/^Images: x{512}; Secrets: s0, .*, s99 and 50 more$/);
});
