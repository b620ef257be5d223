/** Arguments as JavaScript programs pass them, without a compiler's help. */
import { expect, it } from 'vitest';
import { createFencingGuard, createLockClient, type LockClient } from './index.ts';
import { openClient, ScriptedWorld, watched } from './testing/scripted.ts';

/** Calls a function without type checks. */
async function call(method: (...args: never[]) => unknown, ...args: unknown[]): Promise<unknown> {
  return Reflect.apply(method, undefined, args);
}

const invalid = (text: string) => ({ code: 'Invalid', message: expect.stringContaining(text) });

it.each(['', ' ', 'a', 'a:', ':1', 'a:1,b:1', 'http://a:1', 'a:65536'])(
  'rejects the address %j',
  (address) => {
    expect(() => createLockClient({ addresses: ['a:1', address] })).toThrow('addresses[1] must be');
  },
);

it('accepts all forms of addresses', () => {
  const addresses = ['a.b-c:1', '10.0.0.1:9090', '[::1]:9090', 'dns:///a:1'];
  expect(() => createLockClient({ addresses })).not.toThrow();
});

it.each([
  [{ addresses: 'a:1' }, 'options.addresses must be an array'],
  [{ ttl: 5_000 }, 'options.ttl is unknown'],
  [{ ttlMs: Number.NaN }, 'options.ttlMs must be an integer'],
  [{ ttlMs: 5_000, preferredTtlMs: 5_000 }, 'not both'],
  [{ callDeadlineMs: 0 }, 'options.callDeadlineMs'],
  [{ scope: 'GLOBAL' }, "options.scope must be 'regional' or 'global'"],
  [{ retryAcquires: 'false' }, 'options.retryAcquires'],
  [{ clientName: 'ä'.repeat(128) }, 'options.clientName'],
  [{ tls: false }, 'options.tls must be an object'],
  [{ tls: { cert: 'x' } }, 'options.tls.cert is unknown'],
  [{ tls: { ca: 'ca.crt' } }, 'options.tls.ca must be the content of a PEM file'],
  [{ tls: { ca: '-----BEGIN ', caFile: 'ca.crt' } }, 'not both'],
  [{ tls: { caFile: import.meta.filename } }, 'must be a PEM file'],
  [{ tls: { key: '-----BEGIN ' } }, 'options.tls.certificate'],
  [{ proxy: 'user:secret@proxy' }, 'options.proxy must be an http:// URL.'],
])('rejects a client with %j', async (options, text) => {
  await expect(call(createLockClient, { addresses: ['a:1'], ...options })).rejects.toMatchObject(
    invalid(text),
  );
});

it.each<[Extract<keyof LockClient, string>, unknown[], string]>([
  ['acquire', [42], 'key must be a string'],
  ['acquire', ['a', 5_000], 'options must be an object'],
  ['acquire', ['a', { waitMs: '5000' }], 'options.waitMs'],
  ['acquire', ['a', { mode: 'reader' }], 'options.mode'],
  ['acquire', ['a', { metadata: { a: 1 } }], 'options.metadata'],
  ['acquire', ['a', { signal: new AbortController() }], 'options.signal'],
  ['tryAcquire', ['a', { waitMs: 5_000 }], 'options.waitMs is unknown'],
  ['withLock', ['a', { waitMs: 1 }], 'run must be a function'],
  ['semaphore', ['a', '4'], 'limit must be an integer'],
  ['elect', ['a', { value: 1 }], 'options.value'],
  ['observe', [], 'election must be a string'],
  ['get', [null], 'key must be a string'],
  ['list', ['invoice-'], 'options must be an object'],
  ['list', [{ pageSize: 1_001 }], 'options.pageSize'],
  ['watch', [{ afterIndex: -1 }], 'options.afterIndex'],
  ['validate', ['a'], 'token must be an integer'],
  // This would release the holds of all clients.
  ['forceRelease', ['a', { reason: 'stuck', tokn: 7 }], 'options.tokn is unknown'],
])('rejects %s with %j', async (method, args, text) => {
  const world = new ScriptedWorld();
  const result = watched(call(world.client()[method], ...args));
  await world.turn();
  expect(result.error()).toMatchObject(invalid(text));
});

it('uses the default for an option that is undefined', async () => {
  const { client, world } = await openClient({ clientName: 'pod-1' });
  void call(client.elect, 'boss', { value: undefined, waitMs: undefined, signal: undefined });
  await world.turn();
  const [operation] = world.stream.lastFrame.operations;
  expect(new TextDecoder().decode(operation?.metadata)).toBe('pod-1');
});

it('rejects what would make a fencing guard accept old tokens', async () => {
  await expect(call(createFencingGuard, Promise.resolve(7))).rejects.toMatchObject(
    invalid('highestExclusiveToken'),
  );
  const guard = createFencingGuard(7);
  await expect(call(guard.check, 9)).rejects.toMatchObject(invalid('grant must be an object'));
  await expect(call(guard.check, { token: 9 })).rejects.toMatchObject(
    invalid('grant.lastExclusiveToken'),
  );
  expect(guard.highestExclusiveToken).toBe(7);
});
