import { describe, expect, it } from 'vitest';
import { createPeerClassifier, isAddressRange, isLoopback } from './trusted-proxies.ts';

const noProxies = { proxies: [], sharedSecret: null, loopbackOnly: false };

describe('peers', () => {
  it('are trusted inside the configured ranges, even if IPv4 addresses are mapped to IPv6', () => {
    const classifyPeer = createPeerClassifier({
      ...noProxies,
      proxies: ['10.1.0.0/16', 'fd00::/8', '192.0.2.7'],
    });
    for (const peer of ['10.1.2.3', '::ffff:10.1.2.3', 'fd12::1', '192.0.2.7']) {
      expect({ peer, trust: classifyPeer(peer, undefined) }).toEqual({ peer, trust: 'address' });
    }
    for (const peer of ['192.0.2.8', '10.2.0.1', '127.0.0.1', '']) {
      expect({ peer, trust: classifyPeer(peer, undefined) }).toEqual({ peer, trust: 'none' });
    }
  });

  it('are trusted from any address with the exact shared secret', () => {
    const sharedSecret = 'correct horse battery';
    const classifyPeer = createPeerClassifier({ ...noProxies, sharedSecret });
    expect(classifyPeer('203.0.113.9', sharedSecret)).toBe('secret');
    // Once a secret is configured, local processes are no longer trusted.
    for (const shown of ['correct horse batterz', '', undefined]) {
      expect({ shown, trust: classifyPeer('127.0.0.1', shown) }).toEqual({ shown, trust: 'none' });
    }
    const both = createPeerClassifier({ ...noProxies, sharedSecret, proxies: ['10.0.0.1'] });
    expect(both('10.0.0.1', sharedSecret)).toBe('secret');
    expect(both('10.0.0.1', undefined)).toBe('address');
  });

  it('on loopback are local if nothing is configured', () => {
    const classifyPeer = createPeerClassifier({ ...noProxies, loopbackOnly: true });
    for (const peer of ['127.0.0.1', '::1', '::ffff:127.0.0.1']) {
      expect({ peer, trust: classifyPeer(peer, undefined) }).toEqual({ peer, trust: 'local' });
    }
    expect(classifyPeer('192.0.2.1', undefined)).toBe('none');
  });

  it('are never trusted if nothing is configured and other machines have access', () => {
    expect(createPeerClassifier(noProxies)('127.0.0.1', undefined)).toBe('none');
  });
});

describe('addresses', () => {
  it.each(['10.0.0.0/8', '::1/128', '192.0.2.7', 'fd00::1'])('%s is a range', (text) => {
    expect(isAddressRange(text)).toBe(true);
  });
  it.each(['10.0.0.0/33', 'proxy', '', '12', '10.0.0.0/'])('%s is not a range', (text) => {
    expect(isAddressRange(text)).toBe(false);
  });
  it('recognizes loopback addresses', () => {
    expect(['127.0.0.1', '127.9.9.9', '::1', '[::1]', 'localhost'].every(isLoopback)).toBe(true);
    expect(['0.0.0.0', '::', '10.0.0.1', 'example.com'].some(isLoopback)).toBe(false);
  });
});
