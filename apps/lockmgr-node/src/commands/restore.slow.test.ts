/** Backup and restore by an operator, with real processes. Tokens must increase across restores. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLockClient } from '@windlass/lock-client';
import { nodeClients } from '@windlass/lock-client/testing';
import {
  eventually,
  freePorts,
  lockmgrProgram,
  startLockmgr,
  type TemporaryFolder,
  temporaryFolder,
  testAuthority,
} from '@windlass/testkit';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { openNetwork } from '../testing/one-way-network.ts';
import { type CommandResult, runCommand } from '../testing/run-command.ts';
import { nextSequence, patiently, testTimeoutMs } from '../testing/test-cluster.ts';

vi.setConfig({ testTimeout: 2 * testTimeoutMs });

const deadlineMs = 5_000;
const token = '5f2a90c1d3b84e67';

const cleanups: (() => Promise<void> | void)[] = [];
let folder: TemporaryFolder;
beforeEach(async () => {
  folder = temporaryFolder();
  cleanups.push(folder.remove);
  await writeFile(join(folder.path, 'token'), `${token}\n`);
});
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

async function cluster(
  name: string,
  ports: readonly number[],
  settings: Readonly<Record<string, string>> = {},
) {
  const dataDir = join(folder.path, name);
  const env = { ADMIN_TOKEN: token, ...settings };
  const started = await startLockmgr({ nodes: ports.length, ports, dataDir, env });
  cleanups.push(started.stop);
  return started;
}

function connect(address: string) {
  const clients = nodeClients(address);
  cleanups.push(clients.close);
  return clients;
}

/** Acquires the keys in a new session, and returns the tokens. */
async function grants(address: string, keys: readonly string[]): Promise<readonly bigint[]> {
  const { locks } = connect(address);
  const { sessionId } = await eventually(
    () => locks.openSession({ ttlMs: 300_000, clientName: 'before' }, { deadlineMs }),
    patiently,
  );
  const tokens: bigint[] = [];
  for (const key of keys) {
    const { grant } = await locks.acquire(
      { sessionId, sequence: nextSequence(), acquire: { key } },
      { deadlineMs },
    );
    tokens.push(grant?.token ?? 0n);
  }
  return tokens;
}

function getDataFolder(name: string): string {
  return join(folder.path, name, 'lockmgr-0/data');
}

function restore(name: string, file: string, ports: readonly number[]): Promise<CommandResult> {
  const peers = ports.map((port, index) => `lockmgr-${index}=127.0.0.1:${port}`).join(',');
  const env = { DATA_FOLDER: getDataFolder(name), NODE_NAME: 'lockmgr-0', LOCKMGR_PEERS: peers };
  return runCommand(['restore', '--file', file], env);
}

it('never issues a token twice, even after two restores of one backup', async () => {
  const ports = await freePorts(1);
  const address = `127.0.0.1:${ports[0]}`;
  const file = join(folder.path, 'backup');
  const all: bigint[] = [];
  const first = await cluster('first', ports);
  all.push(...(await grants(address, ['a', 'b'])));
  const args = ['backup', '--file', file, '--address', address];
  expect(await runCommand(args)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('ADMIN_TOKEN'),
  });
  expect(await readdir(folder.path)).not.toContain('backup');
  const taken = await runCommand([...args, '--token-file', join(folder.path, 'token')]);
  expect(taken).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('2 holds') });
  all.push(...(await grants(address, ['c', 'd'])));
  await first.stop();
  for (const name of ['second', 'third']) {
    const restored = await restore(name, file, ports);
    expect(restored).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('2 locks') });
    const again = await restore(name, file, ports);
    expect(again).toMatchObject({ exitCode: 3, stderr: expect.stringContaining("isn't empty") });
    const started = await cluster(name, ports);
    const { operators, locks } = connect(address);
    expect(await operators.status({}, { deadlineMs })).toMatchObject({ lockCount: 2n });
    const { lock } = await locks.get({ key: 'a' }, { deadlineMs });
    expect(lock?.holders).toMatchObject([{ token: all[0], clientName: 'before' }]);
    all.push(...(await grants(address, ['c', 'd', 'e'])));
    await started.stop();
  }
  expect(all).toHaveLength(10);
  expect(new Set(all).size).toBe(10);
  expect(all).toEqual(all.toSorted((left, right) => (left < right ? -1 : 1)));
});

it('makes clients of the old cluster drop their sessions, because newer locks are missing', async () => {
  const ports = await freePorts(1);
  const address = `127.0.0.1:${ports[0]}`;
  const file = join(folder.path, 'backup');
  const first = await cluster('first', ports);
  const client = createLockClient({ addresses: [address], ttlMs: 300_000 });
  cleanups.push(client.close);
  const before = await client.acquire('before');
  const args = ['backup', '--file', file, '--address', address];
  expect(await runCommand(args, { ADMIN_TOKEN: token })).toMatchObject({ exitCode: 0 });
  // The backup has the session, but not this lock, which would seem held forever after a resume.
  const after = await client.acquire('after');
  const oldId = await clusterIdAt(address);
  await first.stop();
  expect(await restore('second', file, ports)).toMatchObject({ exitCode: 0 });
  const second = await cluster('second', ports);
  const newId = await clusterIdAt(address);
  expect(newId).not.toBe(oldId);
  await eventually(() => expect(after.signal.aborted).toBe(true), patiently);
  for (const lock of [before, after]) {
    expect(lock.signal.reason).toMatchObject({
      code: 'SessionExpired',
      message: expect.stringContaining(`cluster ${newId} has replaced cluster ${oldId}`),
    });
    expect(lock.remainingMs).toBe(0);
    expect(await lock.release()).toEqual({ lost: true });
  }
  const again = await client.acquire('after');
  expect(again.token).toBeGreaterThan(after.token);
  await again.release();
  await client.close();
  await second.stop();
});

it('notifies clients that their locks are lost if a wiped cluster is created again on the same ports', async () => {
  const ports = await freePorts(3);
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  const first = await cluster('first', ports);
  const client = createLockClient({ addresses, ttlMs: 300_000 });
  cleanups.push(client.close);
  const lock = await client.acquire('a');
  const oldId = await clusterIdAt(addresses[0] ?? '');
  await first.stop();
  await cluster('recreated', ports);
  await eventually(() => expect(lock.signal.aborted).toBe(true), patiently);
  expect(lock.signal.reason).toMatchObject({ code: 'SessionExpired' });
  await using again = await client.acquire('a');
  expect(again.token).toBeGreaterThan(lock.token);
  expect(await clusterIdAt(addresses[0] ?? '')).not.toBe(oldId);
});

/** From OpenSession. Status must have the same ID. */
async function clusterIdAt(address: string): Promise<bigint> {
  const { locks, operators } = connect(address);
  const { clusterId } = await eventually(() => locks.openSession({}, { deadlineMs }), patiently);
  expect(clusterId).not.toBe(0n);
  expect((await operators.status({}, { deadlineMs })).clusterId).toBe(clusterId);
  return clusterId;
}

it('makes backups over TLS with only a CA file, and over an HTTP proxy', async () => {
  const [port = 0, closedPort] = await freePorts(2);
  const authority = await testAuthority('first');
  const { certificate, key } = await authority.issue('lockmgr', ['127.0.0.1']);
  const files = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority.certificate };
  for (const [name, pem] of Object.entries(files)) await writeFile(join(folder.path, name), pem);
  await cluster('secret', [port], {
    GRPC_TLS_CERT_FILE: join(folder.path, 'tls.crt'),
    GRPC_TLS_KEY_FILE: join(folder.path, 'tls.key'),
  });
  const args = ['backup', '--file', join(folder.path, 'file'), '--address', `127.0.0.1:${port}`];
  const env = { ADMIN_TOKEN: token, GRPC_TLS_CA_FILE: join(folder.path, 'ca.crt') };
  expect(await runCommand(args, { ADMIN_TOKEN: token })).toMatchObject({ exitCode: 4 });
  expect(await runCommand(args, env)).toMatchObject({ exitCode: 0 });

  const network = await openNetwork();
  cleanups.push(network.close);
  const proxied = { ...env, ...network.getEnv('lockmgr-0') };
  expect(await runCommand(args, proxied)).toMatchObject({ exitCode: 0 });
  const deadProxy = { grpc_proxy: `http://127.0.0.1:${closedPort}` };
  expect(await runCommand(args, { ...proxied, ...deadProxy })).toMatchObject({ exitCode: 4 });
  expect(await runCommand(args, { ...env, ...deadProxy })).toMatchObject({ exitCode: 0 });
});

it('restores to one node, then grows to three and survives the loss of the first', async () => {
  const [port, ...more] = await freePorts(4);
  const old = [port ?? 0];
  const file = join(folder.path, 'backup');
  const first = await cluster('first', old);
  await grants(`127.0.0.1:${port}`, ['a']);
  const env = { ADMIN_TOKEN: token };
  const args = ['--address', `127.0.0.1:${port}`];
  const streamed = await runCommand(['backup', '--file', '-', ...args], env);
  expect(streamed).toMatchObject({ exitCode: 0 });
  expect(await runCommand(['backup', '--file', file, ...args], env)).toMatchObject({ exitCode: 0 });
  expect(Buffer.byteLength(streamed.stdout)).toBeGreaterThan(0);
  expect((await readFile(file)).subarray(0, 17).toString()).toBe('WINDLASS LOCKS 1\n');
  await first.stop();

  expect(await restore('new', file, more)).toMatchObject({ exitCode: 0 });
  const addresses = more.map((each) => `127.0.0.1:${each}`);
  const starting = cluster('new', more);
  const { operators } = connect(addresses[0] ?? '');
  const metadata = { authorization: `Bearer ${token}` };
  for (const [index, address] of addresses.entries()) {
    if (index === 0) continue;
    const member = { name: `lockmgr-${index}`, address };
    // The nodes are still starting. A response can get lost after the change was made.
    await eventually(async () => {
      const { members } = await operators.status({}, { deadlineMs });
      if (members.some(({ name }) => name === member.name)) return;
      await operators.addMember(member, { deadlineMs, metadata });
    }, patiently);
  }
  const started = await starting;
  await eventually(async () => {
    const { members } = await operators.status({}, { deadlineMs });
    expect(members.map(({ role }) => role)).toEqual([1, 1, 1]);
  }, patiently);
  await started.nodes[0]?.kill();
  const { locks } = connect(addresses[1] ?? '');
  const { lock } = await eventually(() => locks.get({ key: 'a' }, { deadlineMs }), patiently);
  expect(lock?.holderCount).toBe(1);
});

it('keeps its exit code if stderr is closed', async () => {
  const child = spawn(process.execPath, [await lockmgrProgram(), 'restore']);
  child.stderr.destroy();
  expect(await once(child, 'close')).toEqual([2, null]);
});
