/** Checks the arguments of all public functions at run time, because many callers write JavaScript. */
import { type OptionRule, option, timerMsMax } from '@windlass/base';
import { clientNameBytesMax, operationBounds } from '@windlass/lock-wire';
import type { ObserveOptions, WatchOptions } from './changes.ts';
import { LockError } from './lock-error.ts';
import type { AcquireOptions, ElectOptions, LockClientOptions, PermitOptions } from './options.ts';
import type { ForceReleaseOptions, ListOptions } from './reads.ts';
import type { TlsOptions } from './tls.ts';

const { integer, object, optional } = option;
const { keyBytesMax, metadataBytesMax, permitsMax } = operationBounds;

/** The limits of lock.proto. */
const pageSizeMax = 1_000;
const reasonBytesMax = 1_024;

const portMax = 65_535;

const durationMs = optional(integer(1, timerMsMax));
const signal = optional(option.signal);
const waitMs = optional(option.number(0));
const prefix = optional(text(0, keyBytesMax));
const pem = optional(option.secret('the content of a PEM file, as a string or Buffer', isPem));
const metadata = option.that(
  `a string or Uint8Array of at most ${metadataBytesMax} bytes`,
  isMetadata,
);

const request = { metadata: optional(metadata), onQueued: optional(option.function), signal };
const lockRequest = {
  ...request,
  mode: optional(option.oneOf('exclusive', 'shared')),
  reentrant: optional(option.boolean),
};
const permitRequest = { ...request, permits: optional(integer(1, permitsMax)) };

/** grpc-js only throws when it first uses an address, which may be in a timer. */
const addresses = option.list(option.that('host:port', isAddress));

const clientRule = object<LockClientOptions>({
  addresses: optional(addresses),
  scope: optional(option.oneOf('regional', 'global')),
  ttlMs: durationMs,
  preferredTtlMs: durationMs,
  clientName: optional(text(0, clientNameBytesMax)),
  retryAcquires: optional(option.boolean),
  callDeadlineMs: durationMs,
  token: optional(option.secret('a string', (value) => typeof value === 'string')),
  tokenFile: optional(option.string),
  tls: optional(
    object<TlsOptions>({ ca: pem, caFile: optional(option.string), certificate: pem, key: pem }),
  ),
  ownConnections: optional(option.boolean),
  proxy: optional(option.secret('an http:// URL', isHttpUrl)),
});

/** For single values, and for the options of each method. */
export const rules = {
  addresses,
  key: text(1, keyBytesMax),
  token: integer(0),
  limit: integer(1, permitsMax),
  run: option.function,
  metadata,
  acquire: object<AcquireOptions>({ waitMs, ...lockRequest }),
  tryAcquire: object<Omit<AcquireOptions, 'waitMs'>>(lockRequest),
  acquirePermits: object<PermitOptions>({ waitMs, ...permitRequest }),
  tryAcquirePermits: object<Omit<PermitOptions, 'waitMs'>>(permitRequest),
  elect: object<ElectOptions>({ value: optional(metadata), waitMs, signal }),
  observe: object<ObserveOptions>({ signal }),
  list: object<ListOptions>({ prefix, pageSize: optional(integer(1, pageSizeMax)) }),
  watch: object<WatchOptions>({ prefix, afterIndex: optional(integer(0)), signal }),
  forceRelease: object<ForceReleaseOptions>({
    token: optional(integer(1)),
    reason: text(1, reasonBytesMax),
  }),
};

/** @throws LockError Invalid, with all problems of the value */
export function checkArgument(rule: OptionRule, value: unknown, name: string): void {
  const problems = rule(value, name);
  if (problems.length > 0) throw new LockError('Invalid', problems.join(' '));
}

/** @throws LockError Invalid */
export function checkClientOptions(options: LockClientOptions): void {
  checkArgument(clientRule, options, 'options');
  const { preferredTtlMs, tls, ttlMs } = options;
  if (ttlMs !== undefined && preferredTtlMs !== undefined) {
    throw new LockError('Invalid', 'Set options.ttlMs or options.preferredTtlMs, not both.');
  }
  if (tls?.ca !== undefined && tls.caFile !== undefined) {
    throw new LockError('Invalid', 'Set options.tls.ca or options.tls.caFile, not both.');
  }
  const hasCertificate = tls?.certificate !== undefined;
  const hasKey = tls?.key !== undefined;
  if (hasCertificate !== hasKey) {
    throw new LockError('Invalid', 'Set options.tls.certificate and options.tls.key together.');
  }
}

function text(bytesMin: number, bytesMax: number): OptionRule {
  return option.that(`a string of ${bytesMin} to ${bytesMax} bytes`, (value) => {
    if (typeof value !== 'string') return false;
    const bytes = Buffer.byteLength(value);
    return bytes >= bytesMin && bytes <= bytesMax;
  });
}

function isMetadata(value: unknown): boolean {
  const hasBytes = typeof value === 'string' || value instanceof Uint8Array;
  return hasBytes && Buffer.byteLength(value) <= metadataBytesMax;
}

/** Also allows the prefix `dns:///`. */
function isAddress(value: unknown): boolean {
  if (typeof value !== 'string') return false;
  const port = /^(?:dns:\/\/\/)?[^\s,/]+:(\d{1,5})$/.exec(value)?.[1];
  return port !== undefined && Number(port) <= portMax;
}

function isPem(value: unknown): boolean {
  return (typeof value === 'string' || Buffer.isBuffer(value)) && value.includes('-----BEGIN ');
}

function isHttpUrl(value: unknown): boolean {
  return typeof value === 'string' && URL.canParse(value) && new URL(value).protocol === 'http:';
}
