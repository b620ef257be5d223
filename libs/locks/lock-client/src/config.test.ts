import { expect, it } from 'vitest';
import { resolveOptions } from './config.ts';

const pod = { LOCKS_ADDRESS: 'a:1,b:2', LOCKS_TOKEN_FILE: '/token', LOCKS_CA_FILE: '/ca.crt' };
const addresses = ['a:1', 'b:2'];

it('takes the connection from the variables', () => {
  expect(resolveOptions({ ttlMs: 5_000 }, pod)).toEqual({
    ttlMs: 5_000,
    addresses,
    tokenFile: '/token',
    tls: { caFile: '/ca.crt' },
  });
});

it('ignores empty variables', () => {
  expect(resolveOptions({}, { ...pod, LOCKS_TOKEN_FILE: '', LOCKS_CA_FILE: '' })).toEqual({
    addresses,
  });
});

it('prefers options', () => {
  const options = { token: 'mine', tls: {} };
  expect(resolveOptions(options, pod)).toEqual({ ...options, addresses });
});

it("doesn't send the pod's token to other addresses", () => {
  expect(resolveOptions({ addresses: ['c:3'] }, pod)).toEqual({ addresses: ['c:3'] });
});

it.each([
  [{}, 'Add `locks: true` to your deployment'],
  [{ LOCKS_ADDRESS: 'lockmgr' }, 'LOCKS_ADDRESS[0] must be host:port'],
  [{ ...pod, LOCKS_KEY_FILE: '/key' }, 'Set LOCKS_CERT_FILE and LOCKS_KEY_FILE together'],
  [{ ...pod, LOCKS_CERT_FILE: '/no', LOCKS_KEY_FILE: '/no' }, 'LOCKS_CERT_FILE: cannot read /no'],
])('rejects %j', (env, message) => {
  expect(() => resolveOptions({}, env)).toThrow(message);
});
