/** Which callers are accepted as nodes. */
import { Metadata, status } from '@grpc/grpc-js';
import type { PeerIdentity } from '@windlass/grpc';
import { createLog, createMetrics } from '@windlass/telemetry';
import { describe, expect, it } from 'vitest';
import { createPeerGuard, type PeerGuardSettings } from './peer-guard.ts';

const [older, newer] = ['token-of-the-nodes-1', 'token-of-the-nodes-2'];
const remote: PeerIdentity = { address: '10.0.0.9:5000', certificate: null };
const open: PeerGuardSettings = {
  tokenSetting: 'PEER_TOKEN',
  peerTokens: () => [],
  peerNames: [],
  tlsClientCertificates: false,
};

function createGuard(settings: Partial<PeerGuardSettings>) {
  const lines: string[] = [];
  const metrics = createMetrics('test');
  const destination = { write: (line: string) => void lines.push(line) };
  const log = createLog({ app: 'test', level: 'info', format: 'json', destination });
  let nowMs = 0;
  const guard = createPeerGuard({
    settings: { ...open, ...settings },
    log,
    metrics,
    monotonicMs: () => nowMs,
  });
  return { guard, lines, metrics, pass: (ms: number) => void (nowMs += ms) };
}

function bearer(token: string): Metadata {
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  return metadata;
}

function named(name: string): PeerIdentity {
  const certificate = { commonName: name, names: [] };
  return { ...remote, certificate };
}

describe('a token', () => {
  it('is required from all callers; two are accepted, and the first one is sent', () => {
    const { guard } = createGuard({ peerTokens: () => [older, newer] });
    expect(guard.isGuarded).toBe(true);
    expect(guard.headers).toEqual({ authorization: `Bearer ${older}` });
    for (const token of [older, newer]) guard.require(bearer(token), remote);
    for (const wrong of [new Metadata(), bearer(`${older}x`), bearer(older.slice(0, -1))]) {
      expect(() => guard.require(wrong, remote)).toThrow(
        expect.objectContaining({ code: status.UNAUTHENTICATED }),
      );
    }
  });

  it('is required in addition to a certificate if both are configured', () => {
    const { guard } = createGuard({
      peerTokens: () => [older],
      peerNames: ['node'],
      tlsClientCertificates: true,
    });
    guard.require(bearer(older), named('node'));
    expect(() => guard.require(bearer(older), named('app'))).toThrow('PEER_CERTIFICATE_NAMES');
    expect(() => guard.require(new Metadata(), named('node'))).toThrow('PEER_TOKEN');
  });
});

describe('a certificate', () => {
  it('is required if names are set and TLS requests certificates', () => {
    const { guard } = createGuard({ tlsClientCertificates: true, peerNames: ['node'] });
    expect(guard.isGuarded).toBe(true);
    guard.require(new Metadata(), named('node'));
    for (const wrong of [named('app'), remote]) {
      expect(() => guard.require(new Metadata(), wrong)).toThrow('PEER_CERTIFICATE_NAMES');
    }
  });

  it('is not enough without a configured name, because clients have certificates, too', () => {
    for (const settings of [{}, { tlsClientCertificates: true }, { peerNames: ['node'] }]) {
      const { guard } = createGuard(settings);
      expect(guard.isGuarded).toBe(false);
      guard.require(new Metadata(), remote);
    }
  });
});

describe('a rejection', () => {
  it('is always counted, and sometimes logged, with the address', async () => {
    const { guard, lines, metrics, pass } = createGuard({ peerTokens: () => [older] });
    const reject = () => expect(() => guard.require(bearer(newer), remote)).toThrow('PEER_TOKEN');
    for (let time = 0; time < 3; time += 1) reject();
    expect(lines).toHaveLength(1);
    pass(10_000);
    reject();
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { msg: 'peer_refused', address: remote.address, reason: 'token', refused: 1 },
      { msg: 'peer_refused', address: remote.address, reason: 'token', refused: 3 },
    ]);
    expect(lines.join()).not.toContain(newer);
    expect(await metrics.text()).toContain(
      'lockmgr_peer_rejections_total{reason="token",app="test"} 4',
    );
  });
});
