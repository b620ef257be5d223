/** A lock manager with TLS that enforces client authentication, and the files of one client. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../run/folder.ts';
import { startLockmgr } from './lockmgr.ts';
import { testAuthority } from './test-authority.ts';
import { startTokenIssuer } from './token-issuer.ts';

export type SecureLockmgr = Awaited<ReturnType<typeof startSecureLockmgr>>;

/** `env` names the files of a client of the tenant `shop`. */
export async function startSecureLockmgr(transport: 'tls' | 'mutual-tls') {
  const folder = temporaryFolder();
  const save = (name: string, text: string) => {
    writeFileSync(join(folder.path, name), text);
    return join(folder.path, name);
  };
  const [issuer, authority] = await Promise.all([startTokenIssuer(), testAuthority('locks')]);
  const node = await authority.issue('lockmgr', ['127.0.0.1']);
  const client = await authority.issue('client');
  const env = {
    LOCKS_TOKEN_FILE: save('token', await issuer.issue('shop')),
    LOCKS_CA_FILE: save('ca.crt', authority.certificate),
    LOCKS_CERT_FILE: save('client.crt', client.certificate),
    LOCKS_KEY_FILE: save('client.key', client.key),
  };
  const cluster = await startLockmgr({
    nodes: 1,
    env: {
      ...issuer.env,
      GRPC_TLS_CERT_FILE: save('node.crt', node.certificate),
      GRPC_TLS_KEY_FILE: save('node.key', node.key),
      GRPC_TLS_CA_FILE: env.LOCKS_CA_FILE,
      GRPC_TLS_CLIENT_CERTIFICATES: String(transport === 'mutual-tls'),
    },
  });
  const stop = async () => {
    await Promise.all([cluster.stop(), issuer.stop()]);
    folder.remove();
  };
  return { address: cluster.addresses[0] ?? '', env, stop };
}
