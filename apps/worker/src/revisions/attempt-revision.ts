/**
 * One attempt to apply a revision: reads the cluster's state, then sends the missing changes, as
 * planned by deployment-model. It is safe to repeat after a crash at any point, because the state
 * in the cluster shows how far the last attempt got.
 *
 * Two checks protect against a worker that was paused between its lease and its write. It confirms
 * the lease between reading and writing, and each write contains the resource version that was
 * read.
 */

import {
  createPreflight,
  type DeploymentState,
  type PreflightSources,
  readDeploymentState,
  sendPlanned,
  toIdentity,
} from '@windlass/deployment-cluster';
import {
  checkHost,
  type DeploymentSpec,
  databaseNames,
  dependencyProblems,
  dependentRows,
  findUnexpectedRevision,
  type IngressSettings,
  listReferences,
  needsReleaseCommand,
  type PlannedCall,
  planDeletion,
  planRevision,
  readPod,
  secretNames,
  type Warning,
} from '@windlass/deployment-model';
import type { LeasedRevision } from '@windlass/deployment-store';
import {
  classifyKubeError,
  deployments,
  findObject,
  isDenied,
  KubeError,
  secrets,
} from '@windlass/kube';
import type { Deployment, Ingress, KubeObject, PodTemplate } from '@windlass/kube-model';
import type { TeamStore } from '@windlass/postgres';
import { type UrlSecretDeps, writeUrlSecrets } from '../databases/url-secrets.ts';
import { checkRecords, type RecordChecks } from './check-records.ts';
import { deleteVolumeClaims, type VolumeClaimDeps } from './delete-volume-claims.ts';
import {
  type AttemptOutcome,
  FailureCode,
  nothingToDo,
  toErrorOutcome,
  toObstacleOutcome,
  toPermanent,
} from './outcome.ts';
import {
  type Planned,
  type ReleaseCommandDeps,
  removeLeftovers,
  runReleaseCommand,
} from './run-release.ts';

export type AttemptDeps = RecordChecks &
  VolumeClaimDeps &
  PreflightSources &
  ReleaseCommandDeps & {
    readonly databases: UrlSecretDeps['databases'];
    readonly teams: Pick<TeamStore, 'listNamespaces'>;
    readonly findSpec: (identifier: string, revision: number) => Promise<DeploymentSpec | null>;
    /**
     * Records the state that the write replaces. The watcher may not have reported the last kubectl
     * edit yet, and a rollback must know that version. Never rejects.
     */
    readonly recordFound: (object: Deployment) => Promise<void>;
    readonly saveDrift: (afterwards: DeploymentState, lasting: readonly Warning[]) => Promise<void>;
    /** The setting BACKUP_ENCRYPTION_SECRET: namespace/name, or null. */
    readonly backupSecret: string | null;
    readonly ingressSettings: IngressSettings;
  };

/** Rollouts often update the status between a read and a write, but not this often in a row. */
const conflictRereadsMax = 8;

const emptyState: DeploymentState = {
  deployment: null,
  dependents: {},
  isRevisionOurs: true,
  autoscaler: null,
  formerTemplate: null,
};

export async function attemptRevision(
  deps: AttemptDeps,
  lease: LeasedRevision,
): Promise<AttemptOutcome> {
  const isRemoval = lease.operation === 'DELETE' || lease.operation === 'UNADOPT';
  if (!isRemoval && addsBackupSecret(lease, deps.backupSecret)) return rejectBackupSecret(deps);
  const [problem] = isRemoval ? [] : dependencyProblems(lease.spec);
  if (problem !== undefined) {
    const message = `This change depends on an earlier one that failed: ${problem.field} ${problem.message}.`;
    return toPermanent(FailureCode.EarlierChangeFailed, message);
  }
  for (let reread = 0; reread < conflictRereadsMax; reread += 1) {
    try {
      const plan = async () =>
        (isRemoval ? null : await writeUrlSecrets(deps, lease)) ?? readAndPlan(deps, lease, reread);
      const unreleased = needsReleaseCommand(lease)
        ? await runReleaseCommand(deps, lease, plan)
        : null;
      const planned = unreleased ?? (await plan());
      if (planned.kind !== 'planned') return planned;
      const outcome = await send(deps, planned);
      const isGone = lease.operation === 'DELETE' || (isRemoval && !planned.state.deployment);
      if (!isGone || outcome.kind !== 'done') return outcome;
      const removed = await removeLeftovers(deps, lease);
      return removed.kind === 'done' ? await deleteVolumeClaims(deps, lease) : removed;
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      const kind = classifyKubeError(error);
      const isStale = kind === 'conflict' || kind === 'already-exists' || kind === 'not-found';
      // A missing namespace is a 404 too, but reading again can't fix it.
      if (!isStale || error.about !== 'object') return toErrorOutcome(error);
    }
  }
  const message = `The update conflicted with concurrent changes ${conflictRereadsMax} times in a row.`;
  const error = { code: FailureCode.Contended, message };
  return { kind: 'transient', error, retryAfterMs: null, counts: true };
}

function rejectBackupSecret({ backupSecret }: AttemptDeps): AttemptOutcome {
  const message = `Deployments can't use the Secret ${backupSecret}, because it encrypts the database backups.`;
  return toPermanent(FailureCode.PolicyViolation, message);
}

/**
 * Checked here, because the API doesn't know the Secret. An existing deployment keeps what it has,
 * so this only checks what the change sets. If nothing was applied yet, that is the whole spec.
 */
function addsBackupSecret(
  { applied, namespace, patch, spec }: LeasedRevision,
  backupSecret: string | null,
): boolean {
  const changed = applied === null ? spec : (patch ?? spec);
  return secretNames(changed).some((name) => `${namespace}/${name}` === backupSecret);
}

/** Adoptions and rollbacks take whole pod templates from the cluster, so the change doesn't show their Secrets. */
function takesOverBackupSecret(
  { namespace, operation }: LeasedRevision,
  { deployment, formerTemplate }: DeploymentState,
  backupSecret: string | null,
): boolean {
  const readsSecret = (pod?: PodTemplate | null) =>
    secretNames(readPod(pod ?? {}, '')).some((name) => `${namespace}/${name}` === backupSecret);
  const present = deployment?.spec?.template;
  if (operation === 'ADOPT') return readsSecret(present);
  return formerTemplate !== null && readsSecret(formerTemplate) && !readsSecret(present);
}

/**
 * The team may have lost the host while the change was queued. Also, the API lets a deployment keep
 * its current host, but can't know whether the Ingress still has it.
 */
async function checkLostHost(
  { teams }: AttemptDeps,
  { namespace, spec }: LeasedRevision,
  { dependents }: DeploymentState,
  calls: readonly PlannedCall[],
): Promise<AttemptOutcome | null> {
  const call = calls.find(({ kind }) => kind === 'Ingress');
  const setsAddress = call?.verb === 'create' || (call?.verb === 'patch' && 'spec' in call.patch);
  if (!setsAddress || spec.ingress === undefined) return null;
  const found = (await teams.listNamespaces()).find((each) => each.namespace === namespace);
  if (found === undefined) return null;
  const live: Ingress | undefined = dependents.Ingress?.[0];
  const present = (live?.spec?.rules ?? []).flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path = '/' }) => ({ ingress: { host, path } })),
  );
  const team = { isOpen: true, hosts: found.hosts };
  const [violation] = checkHost(spec, { namespace, team, present });
  if (violation === undefined) return null;
  const message = `The Ingress is no longer allowed: ${violation.field} ${violation.message}.`;
  return toPermanent(FailureCode.PolicyViolation, message);
}

/** With a misspelt name, the controller would serve its default certificate. Needs `rbac.secrets`. */
async function checkCertificate(
  { kube, signal }: AttemptDeps,
  { namespace, operation, spec, applied }: LeasedRevision,
): Promise<AttemptOutcome | null> {
  const name = spec.ingress?.tlsSecret;
  const isNew =
    name !== applied?.spec.ingress?.tlsSecret &&
    !['DELETE', 'ADOPT', 'UNADOPT'].includes(operation);
  if (name === undefined || !isNew) return null;
  try {
    if ((await findObject(kube, secrets, { namespace, name, signal }))?.data?.['tls.crt'])
      return null;
  } catch (error) {
    if (isDenied(error)) return null;
    throw error;
  }
  return toPermanent(
    FailureCode.ObjectMissing,
    `ingress.tlsSecret must name a secret with a certificate in tls.crt, not ${name}.`,
  );
}

async function readAndPlan(
  deps: AttemptDeps,
  lease: LeasedRevision,
  reread: number,
): Promise<AttemptOutcome | Planned> {
  const { kube, signal } = deps;
  const { operation, spec } = lease;
  const namespaces = operation === 'ROLLBACK' ? await deps.teams.listNamespaces() : [];
  const isTeam = namespaces.some(
    ({ namespace, team }) => namespace === lease.namespace && team !== null,
  );
  const change = {
    ...lease,
    identity: toIdentity(lease),
    isTeam,
    ingressSettings: deps.ingressSettings,
  };
  const isFirstAttempt = lease.attempt === 1 && reread === 0;
  // A new deployment shouldn't exist yet. If it does, the POST reports it.
  const found =
    isFirstAttempt && operation === 'CREATE' && !dependentRows.some(({ field }) => spec[field])
      ? emptyState
      : await readDeploymentState(kube, change, { signal });
  const stopped = await checkRecords(deps, lease, found, isFirstAttempt);
  if (stopped !== null) return stopped;
  const shown = findUnexpectedRevision(change, found);
  const unexpectedSpec = shown === null ? null : await deps.findSpec(lease.identifier, shown);
  const state = unexpectedSpec === null ? found : { ...found, unexpectedSpec };
  const plan = planRevision(change, state);
  if (plan.kind === 'obstacle') return toObstacleOutcome(plan);
  if (takesOverBackupSecret(lease, state, deps.backupSecret)) return rejectBackupSecret(deps);
  const rejected =
    (await checkLostHost(deps, lease, state, plan.calls)) ?? (await checkCertificate(deps, lease));
  if (rejected !== null) return rejected;
  const planned = { change, state, calls: plan.calls };
  const check = createPreflight(deps, { namespace: lease.namespace, signal });
  const sendsSpec = !['DELETE', 'ADOPT', 'UNADOPT'].includes(operation);
  const { refusals = [], warnings = [], lasting = [] } = sendsSpec ? await check(planned) : {};
  if (refusals[0]) return toPermanent(refusals[0].code, refusals.map((it) => it.message).join(' '));
  if (warnings.length > 0) await deps.revisions.addWarnings(lease, warnings);
  if (operation !== 'ADOPT' && state.deployment !== null) await deps.recordFound(state.deployment);
  if (!(await deps.holdsLease())) return nothingToDo;
  return { kind: 'planned', ...planned, lasting };
}

/** All or nothing: sends the later calls as dry runs before anything is written. */
async function send(
  { kube, signal, saveDrift, recordFound }: AttemptDeps,
  { change, calls, state, lasting }: Planned,
): Promise<AttemptOutcome> {
  const { identity, spec, applied } = change;
  const live = state.deployment;
  const dependents = { ...state.dependents };
  for (const call of calls.slice(1)) {
    await sendPlanned(kube, call, { identity, owner: live }, { signal, dryRun: true });
  }
  let owner: KubeObject | null = live;
  let written: Deployment | null = null;
  for (const call of calls) {
    const object = await sendPlanned(kube, call, { identity, owner }, { signal });
    if (call.kind !== 'Deployment') {
      const others = dependents[call.kind]?.filter(({ metadata }) => metadata.name !== call.name);
      dependents[call.kind] = [others ?? [], object ?? []].flat();
      continue;
    }
    if (call.verb === 'delete') {
      const left = planDeletion(change, object);
      return left.kind === 'obstacle' ? toObstacleOutcome(left) : nothingToDo;
    }
    owner = object;
    written = object !== null && isDeployment(object) ? object : null;
  }
  // Before the revision finishes, so that a waiting client sees what it has repaired, and what not.
  const mayHaveDrift =
    applied &&
    dependentRows.some(({ field }) => spec[field] ?? applied.spec[field] ?? state.unexpectedSpec);
  const mayHaveWarnings =
    lasting.length > 0 ||
    (live && listReferences(spec, live)[0]) ||
    databaseNames(applied?.spec ?? {})[0];
  // The warnings of a new deployment need its row.
  if (lasting.length > 0 && !live && written) await recordFound(written);
  if ((mayHaveDrift || mayHaveWarnings) && !['DELETE', 'UNADOPT'].includes(change.operation))
    await saveDrift({ ...state, deployment: written ?? live, dependents }, lasting);
  return { kind: 'done', written };
}

function isDeployment(object: KubeObject): object is Deployment {
  return object.kind === deployments.kind;
}
