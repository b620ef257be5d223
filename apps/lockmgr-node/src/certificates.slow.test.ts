/** Mutual TLS in a real cluster: operators who call any node, and renewed certificates. */
import { writeFileSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { status } from '@grpc/grpc-js';
import { grpcClient, loadClientCredentials } from '@windlass/grpc';
import { useLocks } from '@windlass/lock-client/testing';
import { LockService } from '@windlass/proto/lock/v1';
import { createMetrics } from '@windlass/telemetry';
import {
  eventually,
  type IssuedCertificate,
  type LockmgrNode,
  temporaryFolder,
  testAuthority,
} from '@windlass/testkit';
import { afterAll, describe, expect, it } from 'vitest';
import { nextSequence, patiently, testCluster } from './testing/test-cluster.ts';

const deadlineMs = 5_000;
const [first, second] = [await testAuthority('first'), await testAuthority('second')];
const both = first.certificate + second.certificate;
const folder = temporaryFolder();
const file = (name: string) => join(folder.path, name);

const { cleanUp, cluster } = testCluster(async () => {
  await renewNodes(await first.issue('lockmgr', ['127.0.0.1']));
  await renew('ca.crt', first.certificate);
  const env = {
    GRPC_TLS_CERT_FILE: file('tls.crt'),
    GRPC_TLS_KEY_FILE: file('tls.key'),
    GRPC_TLS_CA_FILE: file('ca.crt'),
    GRPC_TLS_CLIENT_CERTIFICATES: 'true',
    PEER_CERTIFICATE_NAMES: 'lockmgr',
    ADMIN_CERTIFICATE_NAMES: 'ops',
  };
  return { nodeEnv: () => env };
});
afterAll(folder.remove);

async function renewNodes({ certificate, key }: IssuedCertificate): Promise<void> {
  await renew('tls.key', key);
  await renew('tls.crt', certificate);
}

/** Replaces a file atomically, as Kubernetes does, because a node can read it at any time. */
async function renew(name: string, text: string): Promise<void> {
  await writeFile(file(`${name}.new`), text);
  await rename(file(`${name}.new`), file(name));
}

function connectWithCertificate(address: string, ca: string, own: IssuedCertificate) {
  const files = {
    caFile: file('client-ca.crt'),
    certificateFile: file('client.crt'),
    privateKeyFile: file('client.key'),
  };
  writeFileSync(files.caFile, ca);
  writeFileSync(files.certificateFile, own.certificate);
  writeFileSync(files.privateKeyFile, own.key);
  const client = grpcClient(LockService, address, {
    credentials: loadClientCredentials(files),
    metrics: createMetrics('test'),
  });
  cleanUp(client.close);
  return client.calls;
}

/** Issuer of the certificate that a node presents to a new connection. */
function issuerAt({ address }: LockmgrNode, own: IssuedCertificate): Promise<string> {
  const [host = '', port = ''] = address.split(':');
  const { certificate: cert, key } = own;
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port: Number(port), ca: both, cert, key }, () => {
      resolve(String(socket.getPeerCertificate().issuer.CN));
      socket.destroy();
    });
    socket.once('error', reject);
  });
}

/** Number of certificate reloads, for the node's server and for its outgoing calls. */
async function countReloads(node: LockmgrNode): Promise<readonly number[]> {
  const reloads = (await readLogLines(node)).filter((line) =>
    line.includes('"certificates_reloaded"'),
  );
  return ['server', 'client'].map(
    (side) => reloads.filter((line) => line.includes(`"side":"${side}"`)).length,
  );
}

async function readLogLines({ logFile }: LockmgrNode): Promise<readonly string[]> {
  return (await readFile(logFile, 'utf8')).split('\n');
}

/** Makes a change, and waits until all nodes have reloaded the files for both sides. */
async function reloaded(change: () => Promise<void>): Promise<void> {
  const reloads = async () => (await Promise.all(cluster().nodes.map(countReloads))).flat();
  const before = await reloads();
  await change();
  await eventually(async () => {
    const after = await reloads();
    expect(after.map((count, index) => count > (before[index] ?? 0))).not.toContain(false);
  }, patiently);
}

describe('mutual TLS', () => {
  it('identifies operators to the leader, whichever node they call', async () => {
    const [appCertificate, opsCertificate] = [await first.issue('app'), await first.issue('ops')];
    const forged = {
      metadata: { authorization: 'Bearer of-bad-news-here', 'windlass-forwarded': '1' },
    };
    // Retried, because the leadership can move in the meantime, even to the node that was called.
    await eventually(async () => {
      const { leader, followers } = await cluster().roles();
      const [follower] = followers;
      const app = connectWithCertificate(follower.address, first.certificate, appCertificate);
      const ops = connectWithCertificate(follower.address, first.certificate, opsCertificate);
      const { sessionId } = await app.openSession({}, { deadlineMs });
      const key = `taken-${sessionId}`;
      await app.acquire({ sessionId, sequence: nextSequence(), acquire: { key } }, { deadlineMs });
      const request = { key, reason: 'test' };
      for (const options of [{}, forged]) {
        await expect(app.forceRelease(request, { deadlineMs, ...options })).rejects.toMatchObject({
          code: status.PERMISSION_DENIED,
        });
      }
      expect(await ops.forceRelease(request, { deadlineMs })).toMatchObject({ released: 1 });
      await eventually(async () => {
        const found = (await readLogLines(leader)).filter((line) =>
          line.includes(`"key":"${key}"`),
        );
        expect(found.join()).toContain('"actor":"ops"');
      });
    }, patiently);
  });

  it('switches to certificates from another CA under load, without a restart', async () => {
    await reloaded(() => renew('ca.crt', both));
    const own = await second.issue('app');
    const { addresses } = cluster();
    const users = useLocks({ addresses, tls: { ca: both, ...own } });
    cleanUp(users.stop);
    await users.waitForProgress();
    const renewed = await second.issue('lockmgr', ['127.0.0.1']);
    await reloaded(() => renewNodes(renewed));
    await users.waitForProgress();
    await reloaded(() => renew('ca.crt', second.certificate));
    await users.waitForProgress();
    for (const node of cluster().nodes) expect(await issuerAt(node, own)).toBe('second');
    await expect(
      connectWithCertificate(addresses[0] ?? '', both, await first.issue('app')).get(
        { key: 'a' },
        patiently,
      ),
    ).rejects.toMatchObject({ code: status.UNAVAILABLE });
    // It trusts only the second authority, so the others need their new certificates to reach it.
    const { leader, followers } = await cluster().roles();
    const [restarted, third] = followers;
    await restarted.kill();
    await restarted.start();
    // From now on, every commit needs the restarted node.
    await third.pause();
    cleanUp(third.resume);
    const locks = connectWithCertificate(leader.address, both, own);
    // The paused node may have just been elected.
    const opened = await eventually(() => locks.openSession({}, { deadlineMs }), patiently);
    expect(opened.sessionId).not.toBe(0n);
    await third.resume();
    await users.waitForProgress();
    await users.stop();
  });
});
