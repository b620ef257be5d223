import { readFileSync } from 'node:fs';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { createLog } from '@windlass/telemetry';
import { startEgressProxy, startTokenIssuer } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Issuer } from './index.ts';

it('gets the keys through HTTPS_PROXY', async () => {
  using proxy = await startEgressProxy();
  const provider = await startTokenIssuer();
  const trusted = getCACertificates();
  setDefaultCACertificates([readFileSync(proxy.env.NODE_EXTRA_CA_CERTS)]);
  vi.stubEnv('https_proxy', proxy.env.HTTPS_PROXY);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    setDefaultCACertificates(trusted);
    await provider.stop();
  });
  const url = await proxy.expose(provider.env['CLIENT_AUTH_OIDC_ISSUER'] ?? '');
  const log = createLog({ app: 'test', level: 'error', format: 'json' });
  const issuer = new Issuer({ url, audience: 'lockmgr' }, { log });
  expect(await issuer.verify(await provider.issue('shop'))).toMatchObject({
    payload: { tenant: 'shop' },
  });
});
