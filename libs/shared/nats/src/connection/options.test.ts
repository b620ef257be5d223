import { describe, expect, it } from 'vitest';
import { toNatsOptions } from './options.ts';

const settings = {
  natsUrl: 'nats://a:1',
  natsSubjectPrefix: 'windlass',
  natsStreamReplicas: 1,
  natsTlsCaFile: null,
  natsTlsCertFile: null,
  natsTlsKeyFile: null,
  natsCredentialsFile: null,
  natsToken: null,
};

describe('toNatsOptions', () => {
  it('uses no TLS and no credentials if none are set', () => {
    expect(toNatsOptions(settings)).toEqual({ url: 'nats://a:1', tls: null, credentials: null });
  });

  it('turns TLS on with any of its files', () => {
    expect(toNatsOptions({ ...settings, natsTlsCaFile: 'ca' }).tls).toEqual({
      caFile: 'ca',
      certFile: null,
      keyFile: null,
    });
    expect(toNatsOptions({ ...settings, natsTlsCertFile: 'c', natsTlsKeyFile: 'k' }).tls).toEqual({
      caFile: null,
      certFile: 'c',
      keyFile: 'k',
    });
  });

  it('prefers the credentials file to the token', () => {
    expect(toNatsOptions({ ...settings, natsToken: 't' }).credentials).toEqual({
      kind: 'token',
      token: 't',
    });
    const both = { ...settings, natsToken: 't', natsCredentialsFile: 'f' };
    expect(toNatsOptions(both).credentials).toEqual({ kind: 'file', path: 'f' });
  });
});
