/** The settings of `lock run`, from its options and the environment. */
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { decodeText, fail, getErrorMessage, ok, type Result } from '@windlass/base';
import type { TlsOptions } from '@windlass/lock-client';
import type { CommonOptions } from '../io.ts';
import { readLocalStack } from '../local-stack.ts';
import { findProxy } from '../proxy.ts';

/** Durations are in milliseconds. */
export type LockRunOptions = CommonOptions & {
  readonly ttl?: number;
  /** false: `--no-wait`. */
  readonly wait?: number | boolean;
  readonly atLeast?: number;
  readonly scope?: 'REGIONAL' | 'GLOBAL';
  readonly ignoreSignals?: readonly string[];
};

type Environment = Readonly<Record<string, string | undefined>>;

export type LockRunConfig = {
  readonly addresses: readonly string[];
  /** True if the addresses belong to the local stack. */
  readonly isLocal: boolean;
  /** Null: no TLS. */
  readonly tls: TlsOptions | null;
  readonly tokenFile: string | null;
  readonly proxy: URL | null;
  readonly scope: 'regional' | 'global';
  /** Null: the lock manager's default. */
  readonly ttlMs: number | null;
  /** 0: don't wait. Infinity: no limit. */
  readonly waitMs: number;
  /** What the command inherits. */
  readonly env: Environment;
};

/** The error lists all problems. */
export function readConfig(
  options: LockRunOptions,
  env: Environment = process.env,
): Result<LockRunConfig, readonly string[]> {
  const problems: string[] = [];
  const { context, ttl: ttlMs = null, wait = options.atLeast === undefined } = options;
  const scope = options.scope === 'GLOBAL' ? 'global' : 'regional';
  const waitMs = toWaitMs(wait);

  const given = (env['LOCKS_ADDRESS'] ?? '').split(/[\s,]+/).filter((each) => each !== '');
  // If it were ignored, the user would hold a lock in another region than they think.
  if (context !== undefined && (context !== 'local' || given.length > 0)) {
    problems.push('--context: does not apply to locks. Set LOCKS_ADDRESS instead');
  }
  for (const address of given.filter((each) => !/.:\d{1,5}$/.test(each) || /^https?:/.test(each))) {
    problems.push(`LOCKS_ADDRESS: must be host:port, got ${address}`);
  }
  const addresses = given.length > 0 ? given : localAddresses(env);
  if (addresses.length === 0) {
    const orStack = suggestLocalStack(env);
    problems.push(`LOCKS_ADDRESS: set it to the host:port of the lock manager${orStack}`);
  }
  const isLocal = given.length === 0;
  // The local stack has neither TLS nor client authentication.
  const tls = isLocal ? ok(null) : readTls(env);
  const tokenFile = isLocal ? null : env['LOCKS_TOKEN_FILE'] || null;
  const token = tokenFile === null ? null : readText(tokenFile);
  if (token?.ok === false) problems.push(`LOCKS_TOKEN_FILE: ${token.error}`);
  if (!tls.ok) problems.push(tls.error);

  if (!tls.ok || problems.length > 0) return fail(problems);
  const proxy = findLockProxy(given, env);
  return ok({ addresses, isLocal, tls: tls.value, tokenFile, proxy, scope, ttlMs, waitMs, env });
}

/** @param wait a limit in milliseconds, true to wait without a limit, or false not to wait */
function toWaitMs(wait: number | boolean): number {
  if (typeof wait === 'number') return wait;
  return wait ? Infinity : 0;
}

function readTls(env: Environment): Result<TlsOptions | null, string> {
  const variables = { ca: 'LOCKS_CA_FILE', certificate: 'LOCKS_CERT_FILE', key: 'LOCKS_KEY_FILE' };
  const pair = 'LOCKS_CERT_FILE and LOCKS_KEY_FILE';
  if (!env[variables.certificate] !== !env[variables.key]) return fail(`${pair}: set both`);
  const tls: Record<string, string> = {};
  for (const [name, variable] of Object.entries(variables)) {
    const path = env[variable];
    if (!path) continue;
    const text = readText(path);
    if (!text.ok) return fail(`${variable}: ${text.error}`);
    tls[name] = text.value;
  }
  if (Object.keys(tls).length === 0) return ok(null);
  if (tls['ca']?.includes('-----BEGIN ') === false)
    return fail(`${variables.ca}: must be a PEM certificate`);
  try {
    createSecureContext({ cert: tls['certificate'], key: tls['key'] });
    return ok(tls);
  } catch (error) {
    return fail(`${pair}: must be a PEM certificate and its key: ${getErrorMessage(error)}`);
  }
}

/** As in other gRPC programs, HTTPS_PROXY also applies without TLS. grpc-js only supports http://. */
function findLockProxy([first = '']: readonly string[], env: Environment): URL | null {
  const target = URL.parse(`https://${first}`);
  const proxy = target && findProxy(target, env);
  return proxy?.protocol === 'http:' ? proxy : null;
}

function localAddresses(env: Environment): readonly string[] {
  const checkout = env['WINDLASS_CHECKOUT'];
  return checkout ? stackAddresses(readLocalStack(checkout, env).ports) : [];
}

/** The end of a sentence. Empty outside a checkout. */
export function suggestLocalStack(env: Environment): string {
  const checkout = env['WINDLASS_CHECKOUT'];
  if (!checkout) return '';
  const { makeOption } = readLocalStack(checkout, env);
  return `, or start a local one with \`make run ONLY=locks${makeOption}\``;
}

/** The lock managers of a stack's first region. */
export function stackAddresses(ports: Readonly<Record<string, unknown>>): readonly string[] {
  const names = Object.keys(ports)
    .filter((name) => /^lockmgr(?:-\d)?$/.test(name) && ports[name] !== 0)
    .toSorted();
  // The first node of each region has a port for the other regions.
  const end = names.findIndex((name, index) => index > 0 && `${name}-region` in ports);
  return names
    .slice(0, end < 0 ? undefined : end)
    .map((name) => `127.0.0.1:${Number(ports[name])}`);
}

function readText(path: string): Result<string, string> {
  try {
    return ok(decodeText(readFileSync(path)));
  } catch (error) {
    return fail(getErrorMessage(error));
  }
}
