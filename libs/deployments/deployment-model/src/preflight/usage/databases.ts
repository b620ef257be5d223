/** The databases that the variables lead to, whichever names and keys they use. */
import { compareText } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { listVariables, toDatabaseId, toDatabaseSource } from '../../spec/database-variables.ts';
import type { DatabaseState, Surroundings } from '../types.ts';
import type { Version } from './version.ts';

export type Database = {
  readonly id: string;
  /** Only for messages, because another database may have this name by now. */
  readonly name: string;
  /** Its hosts and Secrets that the variables use. */
  readonly sources: readonly [string, ...string[]];
  readonly state: DatabaseState | 'unknown';
};

export function listDatabases(
  { spec, identity }: Version,
  { databases }: Surroundings,
): Database[] {
  const byId = new Map<string, Database>();
  for (const { variable } of listVariables(spec)) {
    const source = toDatabaseSource(variable);
    if (variable.database === undefined || source === undefined) continue;
    const id = toDatabaseId(source, identity.namespace);
    const otherSources = byId.get(id)?.sources ?? [];
    byId.set(id, {
      id,
      name: shortName(variable.database.name),
      sources: [source, ...otherSources],
      state: databases?.get(id) ?? 'unknown',
    });
  }
  return [...byId.values()].toSorted((left, right) => compareText(left.id, right.id));
}
