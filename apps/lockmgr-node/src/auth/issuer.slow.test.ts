import { createLog } from '@windlass/telemetry';
import { startEgressProxy, startTokenIssuer, temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Issuer } from './issuer.ts';

it('gets the keys through HTTPS_PROXY', async () => {
  using proxy = await startEgressProxy();
  const provider = await startTokenIssuer();
  const folder = temporaryFolder();
  vi.stubEnv('https_proxy', proxy.env.HTTPS_PROXY);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    folder.remove();
    await provider.stop();
  });
  const url = await proxy.expose(provider.env['CLIENT_AUTH_OIDC_ISSUER'] ?? '');
  const log = createLog({ app: 'test', level: 'error', format: 'json' });
  const issuer = new Issuer(
    { name: 'oidc', url, audience: 'lockmgr', caFile: proxy.env.NODE_EXTRA_CA_CERTS },
    { dataFolder: folder.path, log, onKeys: () => undefined },
  );
  expect(await issuer.verify(await provider.issue('shop'))).toMatchObject({ tenant: 'shop' });
});
