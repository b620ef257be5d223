/** What the models of databases and deployments tell each other about an outage. See ADR 0099. */
import { formatNames } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import type { Dependant, Diagnosis, Resource } from './diagnosis.ts';

/** The current or last time that a database didn't accept connections. */
export type Outage = Resource & {
  /** The names of its Secrets and Services start with this. */
  readonly resourceName: string;
  /** gone: deleted with its data. exhausted: no connection is free. unknown: it may be up. */
  readonly state: 'down' | 'gone' | 'exhausted' | 'recovered' | 'unknown';
  readonly since: Date;
  /** How long before `since` it may have begun without being noticed. */
  readonly lagMs: number;
  /** Only set for `recovered`. */
  readonly until: Date | null;
  /** Follows the database's name, such as `has been down since ada's resize 4 min ago`. */
  readonly text: string;
};

/** Blocked queries are no outage, but they can explain why a healthy deployment hangs. */
export type LockWaits = Resource & {
  /** Follows the database's name, such as `had queries waiting for locks 20 s ago`. */
  readonly text: string;
};

export type Dependants = {
  readonly deployments: readonly Dependant[];
  /** False if more deployments may use the database. */
  readonly isComplete: boolean;
};

/** Such as `orders`, or `orders in shop` if the reader is looking at another namespace. */
export function formatResource({ name, namespace }: Resource, from: string | null): string {
  return namespace === from ? shortName(name) : `${shortName(name)} in ${namespace}`;
}

/** Adds who is affected to the diagnosis of a database that is down. */
export function addDependants(
  diagnosis: Diagnosis,
  { deployments, isComplete }: Dependants,
): Diagnosis {
  if (deployments.length === 0) return diagnosis;
  const names = deployments.map((each) => {
    const name = formatResource(each, diagnosis.namespace);
    return each.isFailing ? `${name} (failing)` : name;
  });
  const text = `This affects ${isComplete ? '' : 'at least '}${formatNames(names)}`;
  return { ...diagnosis, causes: [text, ...diagnosis.causes], dependants: { text, deployments } };
}
