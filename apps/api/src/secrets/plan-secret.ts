/** What a patch changes in a Secret, and which marks Windlass keeps on it. Pure. */
import { isObject } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { type Secret, secretBytesMax, secretKeyForm, secretKeyPattern } from '@windlass/kube-model';

export const changedAtName = 'windlass.dev/changed-at';
export const changedByName = 'windlass.dev/changed-by';

export type Values = Readonly<Record<string, string | { readonly base64: string } | null>>;

/**
 * Runs before the schema, whose errors would repeat the key: a mistyped `KEY=value` contains the value.
 *
 * @throws WindlassError `validation-failed` with the position of the first invalid key
 */
export function checkKeys(body: unknown): void {
  const keys = isObject(body) && isObject(body['values']) ? Object.keys(body['values']) : [];
  const index = keys.findIndex((key) => !secretKeyPattern.test(key));
  if (index === -1) return;
  throw new WindlassError('validation-failed', 'A key of the secret is not valid.', {
    fields: [{ field: 'values', message: `key ${index + 1} must be ${secretKeyForm}` }],
  });
}

/**
 * The keys that differ, with their values in base64. Null removes a key.
 *
 * @throws WindlassError `validation-failed` if the Secret would grow too large
 */
export function planSecret(live: Secret | null, values: Values): Map<string, string | null> {
  const data = new Map<string, string | null>(Object.entries(live?.data ?? {}));
  const sent = Object.entries(values).map(([key, value]) => [key, toBase64(value)] as const);
  const changes = sent.filter(([key, value]) => value !== (data.get(key) ?? null));
  const bytes = countBytes(new Map([...data, ...changes]));
  if (bytes <= Math.max(secretBytesMax, countBytes(data))) return new Map(changes);
  // Not of `changes`: this error isn't audited, so it must not confirm a guessed value.
  const [largest] = sent.toSorted((a, b) => countBytes([b]) - countBytes([a]));
  const message = `would grow the secret to ${bytes} bytes, but the limit is ${secretBytesMax}`;
  throw new WindlassError('validation-failed', 'The secret would be too large.', {
    fields: [{ field: `values.${largest?.[0]}`, message, limit: secretBytesMax }],
  });
}

export function toBase64(value: Values[string]): string | null {
  if (value === null) return null;
  const bytes =
    typeof value === 'string' ? Buffer.from(value) : Buffer.from(value.base64, 'base64');
  return bytes.toString('base64');
}

function countBytes(data: Iterable<readonly [string, string | null]>): number {
  return [...data].reduce(
    (sum, [key, value]) =>
      sum + (value === null ? 0 : key.length + Buffer.byteLength(value, 'base64')),
    0,
  );
}

export type ShownSecret = {
  readonly name: string;
  readonly namespace: string;
  readonly type: string;
  /** Sorted. The values are never shown. */
  readonly keys: string[];
  readonly changedAt: string;
  readonly changedBy: string | null;
};

/** All that users may see of a Secret. */
export function presentSecret({ metadata, type = 'Opaque', data = {} }: Secret): ShownSecret {
  const { name = '', namespace = '', annotations = {}, creationTimestamp = '' } = metadata;
  // A Secret that was labelled with kubectl has no annotations.
  const changedAtMs = Date.parse(annotations[changedAtName] ?? '') || Date.parse(creationTimestamp);
  return {
    name,
    namespace,
    type,
    keys: Object.keys(data).sort(),
    changedAt: new Date(changedAtMs).toISOString(),
    changedBy: annotations[changedByName] ?? null,
  };
}
