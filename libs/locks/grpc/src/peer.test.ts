import { Metadata } from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { bearerToken, getPeerIdentity } from './peer.ts';

function createCall(certificate: Record<string, unknown> | undefined) {
  return {
    getPeer: () => '10.0.0.1:5000',
    getAuthContext: () => ({ sslPeerCertificate: certificate }) as never,
  };
}

describe('getPeerIdentity', () => {
  it('reads subject and names, sorted, without addresses', () => {
    const certificate = {
      subject: { CN: 'node-1', O: ['nodes', 'region-a'] },
      subjectaltname: 'URI:spiffe://windlass/node-1, DNS:node-1.lockmgr, IP Address:10.0.0.1',
    };
    expect(getPeerIdentity(createCall(certificate))).toEqual({
      address: '10.0.0.1:5000',
      certificate: {
        commonName: 'node-1',
        names: ['node-1.lockmgr', 'spiffe://windlass/node-1'],
      },
    });
  });

  it("doesn't mistake part of a name for another name", () => {
    const certificate = {
      subject: {},
      subjectaltname:
        'DNS:"evil\\u002c DNS:admin", URI:"http://x/, DNS:admin", email:DNS:ops@corp.com',
    };
    expect(getPeerIdentity(createCall(certificate)).certificate).toMatchObject({
      commonName: '',
      names: ['evil, DNS:admin', 'http://x/, DNS:admin'],
    });
  });

  it('has no certificate without mutual TLS', () => {
    expect(getPeerIdentity(createCall(undefined)).certificate).toBeNull();
  });
});

describe('bearerToken', () => {
  const createMetadata = (...values: readonly string[]) => {
    const metadata = new Metadata();
    for (const value of values) metadata.add('authorization', value);
    return metadata;
  };

  it.each([
    ['Bearer abc.def-1', 'abc.def-1'],
    ['bearer  abc=', 'abc='],
    ['Basic abc', null],
    ['Bearer', null],
    ['Bearer a b', null],
  ])('reads %j', (value, token) => {
    expect(bearerToken(createMetadata(value))).toBe(token);
  });

  it('rejects several tokens', () => {
    expect(bearerToken(createMetadata('Bearer a', 'Bearer b'))).toBeNull();
    expect(bearerToken(createMetadata())).toBeNull();
  });
});
