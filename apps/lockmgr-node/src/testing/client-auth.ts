/** Runs with an odd seed enforce client authentication. Their clients are the tenant `test`. */
import { startTokenIssuer } from '@windlass/testkit';

export type Credentials = { readonly token?: string };

export async function startClientAuth(seed: number) {
  const issuer = seed % 2 === 1 ? await startTokenIssuer() : null;
  const credentials: Credentials = issuer === null ? {} : { token: await issuer.issue('test') };
  return {
    env: issuer === null ? {} : { ...issuer.env, CLIENT_AUTH_GLOBAL_TENANTS: '*/test' },
    credentials,
    [Symbol.asyncDispose]: async () => await issuer?.stop(),
  };
}
