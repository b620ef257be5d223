/** Reads the outages of the databases that deployments use. The model decides what they explain. */
import {
  type DeploymentDetails,
  diagnoseDeployment,
  hasOneWorstProblem,
  listDatabaseReferences,
  toDependant,
} from '@windlass/deployment-model/diagnosis';
import type { DeploymentStatus, StatusStore } from '@windlass/deployment-store';
import { type Dependants, type Outage, problemsShownMax, type Resource } from '@windlass/diagnosis';
import type { Scope } from '@windlass/team-model';

type Outages = ReadonlyMap<string, Outage>;

export type OutageDeps = {
  readonly status: StatusStore;
  /** Of the databases in the scope, by reference. */
  readonly readOutages: (scope: Scope, references: readonly string[]) => Promise<Outages>;
  readonly nowMs: () => number;
};

/** Each scrape reads the revisions of this many deployments. The alerts of others aren't folded. */
const causesReadMax = 200;

/** Takes the same number of queries for any number of deployments. */
export async function readWithOutages(
  deps: OutageDeps,
  scope: Scope,
  identifiers: readonly string[],
): Promise<(DeploymentStatus & DeploymentDetails & { readonly outages: Outages })[]> {
  const statuses = await deps.status.readStatuses(scope, identifiers);
  const outages = await deps.readOutages(scope, statuses.flatMap(listDatabaseReferences));
  return statuses.map((each) => ({ ...each, outages, pods: null }));
}

/**
 * By identifier, the database that explains all that a deployment's alert would report.
 *
 * @param unhealthy most urgent first
 */
export async function readCauses(
  deps: OutageDeps,
  scope: Scope,
  unhealthy: readonly string[],
): Promise<ReadonlyMap<string, Resource>> {
  const all = await readWithOutages(deps, scope, unhealthy.slice(0, causesReadMax));
  const nowMs = deps.nowMs();
  const causes = new Map<string, Resource>();
  for (const details of all) {
    const { name, dependency } = diagnoseDeployment(details, nowMs);
    if (dependency && hasOneWorstProblem(details, nowMs)) causes.set(name, dependency);
  }
  return causes;
}

/** The deployments in the scope that use this database, unhealthy ones first. */
export async function readDependants(
  deps: OutageDeps,
  scope: Scope,
  database: Outage,
): Promise<Dependants> {
  const identifiers = await deps.status.listMentioning(scope, database, problemsShownMax + 1);
  const all = await readWithOutages(deps, scope, identifiers.slice(0, problemsShownMax));
  const deployments = all.flatMap(
    (details) => toDependant(diagnoseDeployment(details, deps.nowMs()), details, database) ?? [],
  );
  return { deployments, isComplete: all.length === identifiers.length };
}
