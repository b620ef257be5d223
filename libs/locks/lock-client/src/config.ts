/** Completes a client's options from the variables that a pod with `locks: true` has. */
import { checkPem, requireFile } from './follow-file.ts';
import { LockError } from './lock-error.ts';
import { checkArgument, rules } from './option-rules.ts';
import type { LockClientOptions } from './options.ts';
import type { TlsOptions } from './tls.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export type ResolvedOptions = LockClientOptions & { readonly addresses: readonly string[] };

/**
 * Options win over variables. With `addresses`, no variable is read, so that the pod's token is never
 * sent to another server.
 *
 * @throws LockError Invalid
 */
export function resolveOptions(
  options: LockClientOptions,
  env: Environment = process.env,
): ResolvedOptions {
  if (options.addresses !== undefined) return { ...options, addresses: options.addresses };
  const addresses = readAddresses(env);
  const hasToken = options.token !== undefined || options.tokenFile !== undefined;
  const tokenFile = hasToken ? undefined : env['LOCKS_TOKEN_FILE'];
  const tls = options.tls ?? readTls(env);
  return { ...options, addresses, ...(tokenFile && { tokenFile }), ...(tls && { tls }) };
}

function readAddresses(env: Environment): readonly string[] {
  const addresses = (env['LOCKS_ADDRESS'] ?? '').split(/[\s,]+/).filter((each) => each !== '');
  if (addresses.length === 0) {
    throw new LockError(
      'Invalid',
      'LOCKS_ADDRESS is not set. Add `locks: true` to your deployment, or set options.addresses.',
    );
  }
  checkArgument(rules.addresses, addresses, 'LOCKS_ADDRESS');
  return addresses;
}

function readTls(env: Environment): TlsOptions | undefined {
  const { LOCKS_CA_FILE: caFile, LOCKS_CERT_FILE: certFile, LOCKS_KEY_FILE: keyFile } = env;
  const authority = caFile ? { caFile } : undefined;
  if (!certFile && !keyFile) return authority;
  if (!certFile || !keyFile) {
    throw new LockError('Invalid', 'Set LOCKS_CERT_FILE and LOCKS_KEY_FILE together.');
  }
  return {
    ...authority,
    certificate: requireFile('LOCKS_CERT_FILE', certFile, checkPem),
    key: requireFile('LOCKS_KEY_FILE', keyFile, checkPem),
  };
}
