/** A database keeps the fields that its document omits. Whoever has deleted a line may expect the default. */
import type { Schemas } from '@windlass/api-client';
import { canonicalJson, formatNames, isObject } from '@windlass/base';
import { defaultSpec } from '@windlass/database-model/defaults';
import { databaseDocument } from './documents.ts';

/** Windlass chooses the version of a document that never had one. */
const defaults: Readonly<Record<string, unknown>> = {
  ...defaultSpec,
  deletionProtection: false,
  verifyEveryDays: null,
};

/** Such as `replicas: 3, config: work_mem`. Null if all omitted fields have their defaults. */
export function describeKeptFields(body: object, database: Schemas['Database']): string | null {
  const kept = Object.entries(databaseDocument(database))
    .filter(([name]) => name in defaults && name !== 'version' && !(name in body))
    .filter(
      ([name, value]) => canonicalJson(value ?? defaults[name]) !== canonicalJson(defaults[name]),
    )
    .map(
      ([name, value]) =>
        `${name}: ${isObject(value) ? Object.keys(value).join(' ') : [value].flat().join(' ')}`,
    );
  return kept.length === 0 ? null : formatNames(kept);
}
