/** The client with real nodes and mutual TLS: who is accepted, and which errors the others get. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  eventually,
  type LockmgrCluster,
  runTypescript,
  startLockmgr,
  temporaryFolder,
  testAuthority,
} from '@windlass/testkit';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { createLockClient, type LockClient } from './client.ts';
import { fileCacheMs } from './session/limits.ts';
import type { TlsOptions } from './tls.ts';

/** On a busy machine, nodes take this long to start, and calls to finish. */
vi.setConfig({ testTimeout: 240_000 });
const waitMs = 60_000;

const authority = await testAuthority('windlass test');
const other = await testAuthority('other authority');
const app = { ...(await authority.issue('billing')), ca: authority.certificate };
const folder = temporaryFolder();
const clients: LockClient[] = [];
let cluster: LockmgrCluster;

beforeAll(async () => {
  const node = await authority.issue('lockmgr', ['127.0.0.1']);
  const files = {
    'tls.crt': node.certificate,
    'tls.key': node.key,
    'ca.crt': authority.certificate,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder.path, name), text);
  cluster = await startLockmgr({
    nodes: 3,
    dataDir: join(folder.path, 'nodes'),
    env: {
      // Nodes can then also be reached by an address that isn't in their certificate.
      GRPC_HOST: '0.0.0.0',
      GRPC_TLS_CERT_FILE: join(folder.path, 'tls.crt'),
      GRPC_TLS_KEY_FILE: join(folder.path, 'tls.key'),
      GRPC_TLS_CA_FILE: join(folder.path, 'ca.crt'),
      GRPC_TLS_CLIENT_CERTIFICATES: 'true',
      PEER_CERTIFICATE_NAMES: 'lockmgr',
      ADMIN_CERTIFICATE_NAMES: 'billing',
    },
  });
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await Promise.all(clients.splice(0).map((client) => client.close()));
});
afterAll(async () => {
  await cluster.stop();
  folder.remove();
});

function clientWith(tls: TlsOptions, addresses = cluster.addresses): LockClient {
  const client = createLockClient({ addresses, tls, callDeadlineMs: waitMs });
  clients.push(client);
  return client;
}

const own = ({ certificate, key }: { readonly certificate: string; readonly key: string }) => ({
  certificate,
  key,
});

describe('a client with mutual TLS', () => {
  it('is accepted with a certificate of the authority, and can use all functions', async () => {
    const client = clientWith(app);
    const lock = await client.acquire('invoice-42');
    expect(await client.validate('invoice-42', lock.token)).toBe(true);
    expect((await client.get('invoice-42')).lock.holders).toMatchObject([{ token: lock.token }]);
    expect(await client.forceRelease('invoice-42', { token: lock.token, reason: 'test' })).toBe(1);
    expect(await lock.release()).toEqual({ lost: true });
  });

  it('is accepted with the documented options', async () => {
    for (const [name, text] of Object.entries({
      'billing.crt': app.certificate,
      'billing.key': app.key,
    }))
      writeFileSync(join(folder.path, name), text);
    const complete = (_first = '', _locks = '', example = '') => `
      import { readFileSync } from 'node:fs';
      import { createLockClient } from '@windlass/lock-client';
      process.chdir('${folder.path}');
      // Node.js rejects an IP address as the server's name.
      process.throwDeprecation = true;
      ${example.replace(/addresses: \[.*\]/, `addresses: ['${cluster.addresses.join("', '")}']`)}
      await locks.withLock('documented', async ({ key }) => console.log(key));`;
    expect(await runTypescript('libs/locks/lock-client/README.md', complete)).toBe('documented\n');
  });

  it('needs no options in a pod, and keeps its lock while it follows the CA file', async () => {
    const save = (variable: string, text: string) => {
      writeFileSync(join(folder.path, variable), text);
      vi.stubEnv(variable, join(folder.path, variable));
    };
    vi.stubEnv('LOCKS_ADDRESS', cluster.addresses.join(','));
    save('LOCKS_CERT_FILE', app.certificate);
    save('LOCKS_KEY_FILE', app.key);
    save('LOCKS_CA_FILE', other.certificate);
    await using client = createLockClient();
    await expect(client.get('rotated')).rejects.toMatchObject({ code: 'Untrusted' });

    save('LOCKS_CA_FILE', `${other.certificate}\n${authority.certificate}`);
    await eventually(async () => expect((await client.get('rotated')).lock.holders).toEqual([]));
    const lock = await client.acquire('rotated');

    save('LOCKS_CA_FILE', authority.certificate);
    const reloadedAtMs = performance.now() + fileCacheMs;
    await eventually(() => performance.now() > reloadedAtMs);
    expect(await client.validate('rotated', lock.token)).toBe(true);
    expect(await lock.release()).toEqual({ lost: false });
  });

  it('keeps its lock when the leader stops', async () => {
    const client = clientWith(app);
    const lock = await client.acquire('kept');
    const leader = await cluster.leader();
    await leader.stop();
    await using _next = await client.acquire('next', { waitMs });
    expect(await lock.release()).toEqual({ lost: false });
    await leader.start();
  });

  it.each([
    ['without a certificate', { ca: authority.certificate }, 'certificate required'],
    ['without the authority', own(app), 'self-signed certificate in certificate chain'],
    ['with another authority', { ...own(app), ca: other.certificate }, 'certificate'],
  ])('is rejected %s, and gets the reason', async (_how, tls, message) => {
    const client = clientWith(tls);
    const rejected = { code: 'Untrusted', message: expect.stringContaining(message) };
    await expect(client.acquire('a', { waitMs })).rejects.toMatchObject(rejected);
    await expect(client.get('a')).rejects.toMatchObject(rejected);
  });

  it('does not accept a node whose certificate is for another host', async () => {
    const addresses = cluster.addresses.map((address) => address.replace('127.0.0.1', '127.0.0.2'));
    const client = clientWith(app, addresses);
    const message = "IP: 127.0.0.2 is not in the cert's list: 127.0.0.1";
    const rejected = { code: 'Untrusted', message: expect.stringContaining(message) };
    await expect(client.acquire('a', { waitMs })).rejects.toMatchObject(rejected);
    await expect(client.get('a')).rejects.toMatchObject(rejected);
    // One matching node is enough.
    const mixed = clientWith(app, [...addresses, ...cluster.addresses]);
    await using lock = await mixed.acquire('b');
    expect((await mixed.get('b')).lock.holders).toMatchObject([{ token: lock.token }]);
  });
});
