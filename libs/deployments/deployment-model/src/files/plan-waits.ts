/**
 * Decides what each deployment of a file waits for. All others roll out at once. The rules are in
 * "Apply a file" of docs/reference/deployments.md. Read next: file-progress.ts.
 */
import { formatNames } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import { timeoutSecondsDefault } from '../jobs/index.ts';
import { listOtherContainers } from '../pod/index.ts';
import { needsReleaseCommand } from '../release/index.ts';
import { type DeploymentSpec, listVariables } from '../spec/index.ts';
import {
  type FileDocument,
  findDependency,
  listDatabases,
  listOwnClaims,
  listSpecClaims,
  toLongName,
} from './sort-documents.ts';
import type { Prerequisite, WaitReason } from './types.ts';

export type PlannedDocument = Omit<FileDocument, 'spec'> & {
  /** With its variables filled in. Null for a database. */
  readonly spec: DeploymentSpec | null;
  /** The spec that was applied last. Null for a database, and for a deployment that doesn't run yet. */
  readonly applied: DeploymentSpec | null;
  /**
   * - `new`: it gets a revision that hasn't started, and so can wait.
   * - `open`: an earlier request's revision brings the same spec, or the database isn't ready.
   * - `none`: there is nothing to do.
   */
  readonly work: 'new' | 'open' | 'none';
  /** What the check in the cluster would create, such as `ServiceAccount/web`. */
  readonly creates: readonly string[];
  /** The indexes of the documents whose addresses it takes over. */
  readonly takesHostsFrom: readonly number[];
  readonly isQuotaTight: boolean;
};

const untilByReason: Readonly<Record<WaitReason, Prerequisite['until']>> = {
  database: 'healthy',
  release: 'applied',
  object: 'applied',
  host: 'applied',
  claim: 'healthy',
  dependsOn: 'healthy',
  quota: 'healthy',
};

/** Enough for a database's operations, and for several rollouts in a row. */
const waitMsBase = 3_600_000;

/**
 * Invariant: the waits never form a cycle. Only those for a later release point forward. Each
 * release waits for the earlier ones, so it has all their prerequisites too, and no deployment
 * waits for a release that has it as a prerequisite.
 *
 * @param documents in the order of `sortDocuments`
 * @returns the prerequisites by the document's index
 */
export function planWaits(
  documents: readonly PlannedDocument[],
): ReadonlyMap<number, readonly Prerequisite[]> {
  const releases = documents.filter(runsRelease);
  const waits = new Map<number, readonly Prerequisite[]>();
  /** All that a document waits for, directly or through others. */
  const ancestors = new Map<number, ReadonlySet<number>>();
  for (const [position, document] of documents.entries()) {
    const earlier = documents.slice(0, position);
    const own = document.work === 'new' ? listWaitsForEarlier(document, earlier, releases) : [];
    waits.set(document.index, own);
    const indirect = own.flatMap(({ index }) => [index, ...(ancestors.get(index) ?? [])]);
    ancestors.set(document.index, new Set(indirect));
  }
  for (const [position, document] of documents.entries()) {
    const replacesPods = document.work === 'new' && document.applied !== null;
    if (!replacesPods || releases.includes(document)) continue;
    const later = documents
      .slice(position + 1)
      .filter((each) => releases.includes(each) && !ancestors.get(each.index)?.has(document.index));
    const own = waits.get(document.index) ?? [];
    waits.set(document.index, [...own, ...toPrerequisites('release', keepLastTurn(later))]);
  }
  return waits;
}

/** How long the revisions of this file may wait. Its releases run one after the other. */
export function getWaitLimitMs(documents: readonly PlannedDocument[]): number {
  const timeouts = documents
    .filter(runsRelease)
    .map(({ spec }) => spec?.release?.timeoutSeconds ?? timeoutSecondsDefault.release);
  return timeouts.reduce((sum, seconds) => sum + seconds * 1_000, waitMsBase);
}

/** Such as `database orders, the release of api`. */
export function describePrerequisites(prerequisites: readonly Prerequisite[]): string {
  return formatNames(prerequisites.map(describePrerequisite));
}

function describePrerequisite({ kind, name: identifier, reason }: Prerequisite): string {
  const name = shortName(identifier);
  if (kind === 'database') return `database ${name}`;
  const descriptions: Readonly<Record<WaitReason, string>> = {
    database: `database ${name}`,
    release: `the release of ${name}`,
    object: `${name} to create its claim or service account`,
    host: `${name} to give up its host`,
    claim: `${name} to stop mounting its claim`,
    dependsOn: `${name} to be healthy`,
    quota: `the rollout of ${name}, because the quota is tight`,
  };
  return descriptions[reason];
}

function listWaitsForEarlier(
  document: PlannedDocument,
  earlier: readonly PlannedDocument[],
  releases: readonly PlannedDocument[],
): Prerequisite[] {
  // An unchanged deployment may be broken, and must not block the file that repairs it.
  const busy = earlier.filter(({ work }) => work !== 'none');
  const databases = busy.filter(({ kind }) => kind === 'database');
  const neighbours = busy.filter(({ namespace }) => namespace === document.namespace);
  const hostOwners = busy.filter(({ index }) => document.takesHostsFrom.includes(index));
  // The stricter waits come first, because each document is only listed once.
  const all = [
    ...toPrerequisites('dependsOn', listDependencies(document, earlier)),
    ...toPrerequisites('database', databases.filter(mayUse.bind(null, document))),
    ...toPrerequisites('claim', neighbours.filter(takesClaimFrom.bind(null, document))),
    ...toPrerequisites('quota', document.isQuotaTight ? keepLastTurn(neighbours) : []),
    ...toPrerequisites('release', keepLastTurn(busy.filter((each) => releases.includes(each)))),
    ...toPrerequisites('object', neighbours.filter(needsObjectOf.bind(null, document))),
    ...toPrerequisites('host', hostOwners),
  ];
  return [...Map.groupBy(all, ({ index }) => index).values()].flatMap(([first]) => first ?? []);
}

function toPrerequisites(
  reason: WaitReason,
  documents: readonly PlannedDocument[],
): Prerequisite[] {
  const until = untilByReason[reason];
  return documents.map(({ index, kind, name }) => ({ index, kind, name, until, reason }));
}

function runsRelease({ work, spec, applied, namespace }: PlannedDocument): boolean {
  if (work === 'none' || spec === null) return false;
  const before = applied === null ? null : { revision: 0, spec: applied };
  return needsReleaseCommand(
    { operation: 'UPDATE', spec, patch: null, applied: before },
    namespace,
  );
}

/** For documents that take turns. A new revision waits for those before it, so it stands for them. */
function keepLastTurn(documents: readonly PlannedDocument[]): readonly PlannedDocument[] {
  return documents.slice(Math.max(0, documents.findLastIndex(isNew)));
}

function isNew({ work }: PlannedDocument): boolean {
  return work === 'new';
}

/** A deployment without a new revision can't wait, so its own dependencies count too. */
function listDependencies(
  document: PlannedDocument,
  earlier: readonly PlannedDocument[],
): PlannedDocument[] {
  const findAll = (from: PlannedDocument) =>
    from.dependsOn.flatMap((name) => findDependency(earlier, from, name) ?? []);
  const found = new Set(findAll(document));
  for (const each of found) {
    if (!isNew(each)) for (const next of findAll(each)) found.add(next);
  }
  return [...found];
}

function mayUse(document: PlannedDocument, database: PlannedDocument): boolean {
  return listDatabases(document).includes(toLongName(database)) || mayHideUrl(document.spec);
}

/** Whether its pods have `envFrom`, or read a Secret. Either could have the URL of any database. */
function mayHideUrl(spec: DeploymentSpec | null): boolean {
  if (spec === null) return false;
  const containers = [spec, ...listOtherContainers(spec).map(({ container }) => container)];
  const hasEnvFrom = containers.some(({ envFrom = [] }) => envFrom.length > 0);
  const readsSecret = listVariables(spec).some(({ variable }) => {
    const { secretKeyRef } = variable.valueFrom ?? variable;
    return variable.database === undefined && secretKeyRef !== undefined;
  });
  const mountsSecret = (spec.volumes ?? []).some(({ secret, projected }) => secret ?? projected);
  return hasEnvFrom || readsSecret || mountsSecret;
}

function takesClaimFrom({ spec }: PlannedDocument, other: PlannedDocument): boolean {
  const kept = listUsedClaims(other.spec);
  const freed = listUsedClaims(other.applied).filter((claim) => !kept.includes(claim));
  return listSpecClaims(spec).some((claim) => freed.includes(claim));
}

function listUsedClaims(spec: DeploymentSpec | null): string[] {
  return spec?.replicas === 0 ? [] : listSpecClaims(spec);
}

function needsObjectOf({ spec }: PlannedDocument, other: PlannedDocument): boolean {
  // Without a check in the cluster, the specs still show which claims are new.
  const before = listOwnClaims(other.applied);
  const newClaims = listOwnClaims(other.spec).filter((name) => !before.includes(name));
  const isCreated = (claim: string) =>
    newClaims.includes(claim) || other.creates.includes(`PersistentVolumeClaim/${claim}`);
  const needsAccount = other.creates.includes(`ServiceAccount/${spec?.serviceAccountName}`);
  return needsAccount || [...listSpecClaims(spec), ...listOwnClaims(spec)].some(isCreated);
}
