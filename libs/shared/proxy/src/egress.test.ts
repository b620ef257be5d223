import { expect, it } from 'vitest';
import { findEgressProxy } from './index.ts';

const env = { HTTPS_PROXY: 'localhost:3128', HTTP_PROXY: 'proxy', NO_PROXY: '10.0.0.0/8,acme.com' };

it.each([
  ['https://dynamodb.us-east-1.amazonaws.com', true],
  ['https://id.svc.example.com', true],
  ['https://[2001:db8::1]', true],
  ['https://id.acme.com', false],
  ['https://10.96.0.1', false],
  ['https://127.0.0.1:6443', false],
  ['https://collector:4318', false],
  ['https://kubernetes.default.svc', false],
  ['https://dex.auth.svc.cluster.local.', false],
  ['http://collector.monitoring:4318', false],
])('a server uses the proxy for %s: %s', (url, isProxied) => {
  expect(findEgressProxy(new URL(url), env) !== null).toBe(isProxied);
});
