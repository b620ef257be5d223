/** The TypeScript examples for users of locks do what their documents say. */
import { type LockmgrCluster, readExamples, runTypescript, startLockmgr } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { createLockClient } from './index.ts';

/** On a busy machine, a program can take long to start. */
vi.setConfig({ testTimeout: 120_000 });

let cluster: LockmgrCluster;
let address = '';

beforeAll(async () => {
  cluster = await startLockmgr({ nodes: 1 });
  [address = ''] = cluster.addresses;
});

afterAll(() => cluster.stop());

it('the quick start: a task with a lock and its token', async () => {
  const complete = (example = '') => `
    const invoice = 42;
    const saveInvoice = async (...written) => console.log(...written);
    ${example.replaceAll('127.0.0.1:9090', address)}`;
  const output = await runTypescript('docs/getting-started/quick-start.md', complete);
  expect(output).toMatch(/^42 [1-9]\d*\n$/);
});

it('docs/locks/nodejs.md: two tasks take turns', async () => {
  const guide = 'docs/locks/nodejs.md';
  const [program = ''] = readExamples(guide, 'ts');
  const output = await runTypescript(guide, () => program.replace('127.0.0.1:9090', address));
  expect(output).toMatch(/^(?:(ada|bob) has the lock, with token \d+\n\1 is done\n){2}$/);
});

it('README.md of the client: all functions, and a resource that checks tokens', async () => {
  const streams = /locks\.(?:observe|watch)\(.*?\)/g;
  const complete = (_first = '', locks = '', _tls = '', guard = '') => `
    import { skipOutages } from './libs/locks/lock-client/src/testing/skip-outages.ts';
    const ledger = { write: async (entry, { signal }) => console.log(entry, signal.aborted) };
    const computeEntry = () => 'written';
    const build = async (signal) => console.log('built', signal.aborted);
    const stopWork = () => {};
    const store = { highestToken: async () => 7, apply: console.log };
    ${locks.replaceAll('127.0.0.1:9090', address).replaceAll(streams, 'skipOutages($&)')}
    ${guard}
    write({ token: 9, lastExclusiveToken: 9 }, 'changed');
    try {
      write({ token: 8, lastExclusiveToken: 8 }, 'too late');
    } catch ({ message }) {
      console.log(message);
    }`;
  const program = runTypescript('libs/locks/lock-client/README.md', complete);
  // The example watches until something happens.
  await using others = createLockClient({ addresses: [address] });
  const changes = new AbortController();
  const change = async () => {
    while (!changes.signal.aborted) await others.withLock('invoice-1', async () => {});
  };
  const changing = change();
  const output = await program.finally(() => changes.abort());
  await changing;
  expect(output.replaceAll(/\d{4,}|^[12]$/gm, 'N').split('\n')).toEqual([
    'written false',
    'built false',
    'current pod-1:ready',
    'events N',
    'N',
    'changed 9',
    'another client holds the lock now',
    '',
  ]);
});
