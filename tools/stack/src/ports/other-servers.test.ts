import { loadSettings } from '@windlass/config';
import { expect, it } from 'vitest';
import { stackSettings } from '../settings.ts';
import { describeOtherServers } from './other-servers.ts';

it.each([
  { ports: [], env: {}, expected: [] },
  { ports: [5432, 4222], env: {}, expected: ['DATABASE_URL', 'NATS_URL', 'KUBECONFIG'] },
  { ports: [4222], env: { KUBECONFIG: '/x' }, expected: ['NATS_URL'] },
  { ports: [5432, 4222], env: { POSTGRES_PORT: '6000', NATS_URL: 'nats://n:4222' }, expected: [] },
])('suggests $expected for servers on $ports, with $env', async ({ ports, env, expected }) => {
  const settings = loadSettings(stackSettings, { argv: [], env });
  const listening = new Set<number>(ports);
  const lines = await describeOtherServers(settings, (port) =>
    Promise.resolve(listening.has(port)),
  );
  expect(lines.flatMap((line) => /^ +(\w+)=/.exec(line)?.[1] ?? [])).toEqual(expected);
});
