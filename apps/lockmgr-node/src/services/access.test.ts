import { Metadata } from '@grpc/grpc-js';
import { bearerToken, type PeerIdentity } from '@windlass/grpc';
import { describe, expect, it } from 'vitest';
import { createAccessRules, forwardedKey, operatorKey } from './access.ts';

type AccessSettings = Parameters<typeof createAccessRules>[0];
type Peers = Parameters<typeof createAccessRules>[1];

const none: AccessSettings = { adminToken: null, adminNames: [] };
const unguarded: Peers = { isGuarded: false, isNode: () => false, require: () => undefined };

const isNode = (metadata: Metadata) => bearerToken(metadata) === 'token-of-the-nodes';
const nodesOnly: Peers = {
  isGuarded: true,
  isNode,
  require: (metadata) => {
    if (!isNode(metadata)) throw new Error('no node');
  },
};

const local: PeerIdentity = { address: '127.0.0.1:5000', certificate: null };
const remote: PeerIdentity = { address: '10.0.0.9:5000', certificate: null };

const denied: object[] = [];
function createRules(settings: AccessSettings, peers: Peers) {
  return createAccessRules(settings, peers, (caller) => denied.push(caller));
}

function named(name: string): PeerIdentity {
  const certificate = { commonName: name, names: [] };
  return { ...remote, certificate };
}

function bearer(token: string): Metadata {
  const metadata = new Metadata();
  metadata.set('authorization', `Bearer ${token}`);
  return metadata;
}

describe('an operator', () => {
  it('is any loopback caller if no authentication is configured', () => {
    const rules = createRules(none, unguarded);
    expect(rules.requireOperator(new Metadata(), local)).toContain('127.0.0.1');
    const sidecar = { ...local, address: '127.0.0.6:5000' };
    for (const peer of [remote, sidecar]) {
      expect(() => rules.requireOperator(new Metadata(), peer)).toThrow('ADMIN_TOKEN');
    }
    // Other machines can connect to this node, maybe through a proxy next to it.
    const guarded = createRules(none, nodesOnly);
    expect(() => guarded.requireOperator(new Metadata(), local)).toThrow('PEER_TOKEN');
  });

  it.each([
    ['::ffff:127.0.0.1', true],
    ['::1', true],
    ['::ffff:127.0.0.6', false],
    ['::ffff:10.0.0.9', false],
    ['fd00::1', false],
  ])('at %s, as a socket of both IP families reports it, is local: %s', (host, isLocal) => {
    const peer = { ...local, address: `${host}:5000` };
    expect(createRules(none, unguarded).findOperator(new Metadata(), peer) !== null).toBe(isLocal);
    expect(createRules(none, nodesOnly).findOperator(new Metadata(), peer)).toBeNull();
  });

  it('is any caller with the admin token, from any address', () => {
    const rules = createRules({ ...none, adminToken: 'correct-horse-battery' }, unguarded);
    expect(rules.requireOperator(bearer('correct-horse-battery'), remote)).toBe('admin token');
    for (const wrong of ['', 'correct-horse-batterz', 'correct-horse-battery-']) {
      expect(() => rules.requireOperator(bearer(wrong), local)).toThrow('ADMIN_TOKEN');
    }
    expect(() => rules.requireOperator(new Metadata(), local)).toThrow('ADMIN_TOKEN');
    expect(denied.slice(-2)).toEqual([
      { address: local.address, reason: 'wrong token' },
      { address: local.address, reason: 'no token' },
    ]);
  });

  it('is any caller whose certificate has a configured name', () => {
    const rules = createRules({ ...none, adminNames: ['ops'] }, unguarded);
    expect(rules.requireOperator(new Metadata(), named('ops'))).toBe('ops');
    expect(() => rules.requireOperator(new Metadata(), named('app'))).toThrow('ADMIN');
  });
});

describe('an operator whose call was forwarded by a node', () => {
  const forwardedFor = (name: string) => {
    const metadata = bearer('token-of-the-nodes');
    metadata.set(operatorKey, Buffer.from(name));
    return metadata;
  };

  it('is identified by the name that the node sends, even if it is not ASCII', () => {
    const rules = createRules({ ...none, adminNames: ['ops'] }, nodesOnly);
    expect(rules.findOperator(forwardedFor('Jörg'), remote)).toBe('Jörg');
  });

  it("is rejected if the caller isn't a node, whatever else it sends", () => {
    const rules = createRules({ ...none, adminNames: ['ops'] }, nodesOnly);
    const forged = new Metadata();
    forged.set(operatorKey, Buffer.from('ops'));
    expect(() => rules.findOperator(forged, named('app'))).toThrow('no node');
  });

  it('is ignored without peer authentication', () => {
    const rules = createRules({ ...none, adminNames: ['ops'] }, unguarded);
    expect(rules.findOperator(forwardedFor('ops'), remote)).toBeNull();
    expect(rules.findOperator(forwardedFor('root'), named('ops'))).toBe('ops');
  });

  it("isn't confused with the node itself, which has the same rights", () => {
    const rules = createRules({ ...none, adminNames: ['node'] }, nodesOnly);
    const own = bearer('token-of-the-nodes');
    expect(rules.findOperator(own, remote)).toBe('node at 10.0.0.9:5000');
    own.set(forwardedKey, '1');
    for (const peer of [remote, named('node')]) expect(rules.findOperator(own, peer)).toBeNull();
  });
});
