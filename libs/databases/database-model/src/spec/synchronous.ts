/** When `synchronous` is the default, and what it needs from the rest of the spec. See docs/reference/databases.md. */
import type { SpecProblem } from '@windlass/base';
import type { DatabaseSpec } from './types.ts';

type Change = Partial<DatabaseSpec>;

/** With two, each restart of the only standby would block all writes. */
export const synchronousReplicasMin = 3;

const spellingsOfOn = ['on', 'true', 'yes', '1'];

/** With any other value, PostgreSQL acknowledges a commit before it is on a standby's disk. */
const safeValues = new Map([
  ['synchronous_commit', [...spellingsOfOn, 'remote_apply']],
  ['fsync', spellingsOfOn],
]);

/** The names of the parameters that break the guarantee. PostgreSQL ignores the case of names and values. */
export function listUnsafeParameters(parameters: object): readonly string[] {
  return Object.entries(parameters)
    .filter(isUnsafe)
    .map(([name]) => name);
}

function isUnsafe([name, value]: readonly [string, unknown]): boolean {
  const allowed = safeValues.get(name.toLowerCase());
  return allowed !== undefined && !allowed.includes(String(value).toLowerCase());
}

/** Whether it should be turned on when the replicas are created or scaled. */
export function wantsSynchronous(spec: DatabaseSpec): boolean {
  const hasChosen = spec.synchronous || spec.synchronousDeclined === true;
  const isPossible =
    spec.replicas >= synchronousReplicasMin && listUnsafeParameters(spec.config).length === 0;
  return isPossible && !hasChosen;
}

/** A value that Windlass has chosen never blocks scaling down. Returns the same change if it doesn't apply. */
export function endDefaultSynchronous(spec: DatabaseSpec, change: Change): Change {
  const isDefault = spec.synchronous && spec.synchronousByDefault && !('synchronous' in change);
  const ends = isDefault && (change.replicas ?? synchronousReplicasMin) < synchronousReplicasMin;
  return ends ? { ...change, synchronous: false, synchronousByDefault: true } : change;
}

/** Two replicas fail over, but can't be synchronous. So the user must accept that writes can be lost. */
export function checkTwoReplicas(spec: DatabaseSpec): readonly SpecProblem[] {
  if (spec.replicas !== 2 || spec.synchronous || spec.synchronousDeclined) return [];
  const message = `must be set to false for 2 replicas, because their failover can lose acknowledged writes. With ${synchronousReplicasMin} replicas, it loses none`;
  return [{ field: 'synchronous', message }];
}

/** Only checks the rules that the change affects, because an adopted database may have two replicas. */
export function checkSynchronous(spec: DatabaseSpec, change: Change): readonly SpecProblem[] {
  const { synchronous, replicas, config } = { ...spec, ...endDefaultSynchronous(spec, change) };
  if (!synchronous) return [];
  const affects = (field: keyof Change) => field in change || 'synchronous' in change;
  const problems: SpecProblem[] = [];
  if (affects('replicas') && replicas < synchronousReplicasMin) {
    problems.push({
      field: 'replicas',
      message: `must be at least ${synchronousReplicasMin} while synchronous is true, not ${replicas}`,
      limit: synchronousReplicasMin,
    });
  }
  for (const name of affects('config') ? listUnsafeParameters(config) : []) {
    problems.push({
      field: `config.${name}`,
      message: `must be on, or left out, while synchronous is true: with ${config[name]}, a failover can lose writes`,
    });
  }
  return problems;
}
