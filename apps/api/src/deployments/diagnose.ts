/** Says what is wrong with a deployment. Pure. The store's `listCandidates` has the same rules. */
import { canonicalJson, formatAge, formatCount, namespaceDeletedReason } from '@windlass/base';
import {
  describeRevision,
  isCrash,
  progressReasons,
  runsTheSame,
} from '@windlass/deployment-model';
import type {
  DeploymentRecord,
  DeploymentStatus,
  ListedRevision,
} from '@windlass/deployment-store';
import type { Pod } from '../cluster/schemas.ts';
import {
  type Diagnosis,
  type Finding,
  type NextStep,
  namespaceDeletedFinding,
  problemThresholds,
  runbook,
  toDiagnosis,
} from '../overview/diagnosis.ts';
import { presentHealth } from './schemas/deployment.ts';

type Age = (since: Date) => string;

/** @param pods from the cluster; null if they weren't read */
export function diagnoseDeployment(
  status: DeploymentStatus,
  pods: readonly Pod[] | null,
  nowMs: number,
): Diagnosis {
  const { request, deployment } = status;
  const age: Age = (since) => formatAge(nowMs - since.getTime());
  const health = withOutsideEdits(healthFinding(status, pods, nowMs, age), status, age);
  const change = changeFinding(status, nowMs, age);
  const subject = {
    kind: 'deployment',
    name: request.identifier,
    namespace: request.namespace,
    userId: request.userId,
    stillWorks: deployment === null ? null : servingPods(deployment, pods),
  } as const;
  if (deployment?.healthReason === namespaceDeletedReason && request.type !== 'DELETE') {
    // No change can succeed, so this is all that matters.
    const finding = namespaceDeletedFinding(request.namespace, deployment.healthSince, nowMs);
    const causes = [
      'to bring it back instead, create the namespace again, and restart or adopt it',
    ];
    return toDiagnosis(subject, { ...finding, causes });
  }
  if (change === null) return toDiagnosis(subject, withOpenRevision(health, status));
  return health.severity === 'none'
    ? toDiagnosis(subject, change)
    : toDiagnosis(subject, health, [change]);
}

/** A change that isn't late yet. Otherwise, `healthy` would seem to be about that one. */
function withOpenRevision(health: Finding, { deployment, revisions }: DeploymentStatus): Finding {
  const open = revisions.findLast(({ status }) => status === 'OPEN');
  if (open === undefined || open.operation === 'DELETE' || deployment === null) return health;
  const cause = `revision ${open.revision} isn't applied yet: ${describeDelay(open)}`;
  return { ...health, causes: [...(health.causes ?? []), cause] };
}

function describeDelay({ error }: ListedRevision): string {
  return error?.message ?? 'that needs NATS and a worker';
}

/** What a healthy deployment runs can differ from its revision. Problems name edits themselves. */
function withOutsideEdits(health: Finding, status: DeploymentStatus, age: Age): Finding {
  const { deployment, request, revisions } = status;
  if (deployment === null || health.severity !== 'none') return health;
  const { replicas, revision, outsideChanges } = deployment;
  // Kubernetes doesn't record who has scaled to 0.
  const desired = revisions.find((each) => each.revision === revision)?.spec.replicas ?? replicas;
  const scaled = `scaled from ${desired} to ${replicas}, outside of Windlass`;
  const images = outsideChanges
    .filter(({ fields }) => fields.some((field) => field.endsWith('].image')))
    .map(({ manager, at }) => ({ manager, time: new Date(at ?? 0) }))
    // Edits from before an adoption are in its revision.
    .filter(({ time }) => time.getTime() >= request.createdAt.getTime() - 1_000)
    .map(
      ({ manager, time }) => `${manager} changed an image ${age(time)} ago, outside of Windlass`,
    );
  const edits = desired === replicas ? images : [scaled, ...images];
  return { ...health, causes: [...edits, ...(health.causes ?? [])] };
}

function healthFinding(
  status: DeploymentStatus,
  pods: readonly Pod[] | null,
  nowMs: number,
  age: Age,
): Finding {
  const { deployment, request } = status;
  if (deployment === null) {
    const where = request.type === 'DELETE' ? 'gone from the cluster' : 'not in the cluster yet';
    const summary = `${where}: requested ${age(request.updatedAt)} ago`;
    const pending = {
      severity: 'none',
      state: 'pending',
      since: request.updatedAt,
      summary,
    } as const;
    const [newest] = status.revisions;
    if (newest?.status !== 'OPEN' || request.type === 'DELETE') return pending;
    const causes = [`it isn't applied yet: ${describeDelay(newest)}`];
    return { ...pending, causes, next: [runbook('changes-not-applied')] };
  }
  const found = checkLastKnownHealth(deployment, status, pods, nowMs, age);
  const { unreadSince } = deployment;
  if (unreadSince === null) return found;
  const unread = `the cluster has not been read for ${age(unreadSince)}`;
  if (found.severity !== 'none') {
    return { ...found, causes: [...(found.causes ?? []), `this may be out of date: ${unread}`] };
  }
  const summary = `unknown: ${unread}; it was ${found.state} before`;
  const next = [runbook('watcher-stale')];
  return { severity: 'none', state: 'unknown', since: unreadSince, summary, next };
}

function checkLastKnownHealth(
  deployment: DeploymentRecord,
  status: DeploymentStatus,
  pods: readonly Pod[] | null,
  nowMs: number,
  age: Age,
): Finding {
  const { revisions } = status;
  const { health, healthSince: since } = deployment;
  const { health: shown, healthMessage } = presentHealth({ ...deployment, unreadSince: null });
  const state = shown.toLowerCase();
  const summary = `${state} for ${age(since)}: ${healthMessage}`;
  const plain = { severity: 'none', state, since, summary } as const;
  switch (health) {
    case 'Degraded':
      return { ...plain, severity: 'critical', ...explainProblem(deployment, revisions, age) };
    case 'Missing':
      return {
        ...plain,
        severity: 'critical',
        summary: `missing for ${age(since)}: its Deployment was deleted or relabelled`,
        ...adviseOnMissing(status),
      };
    case 'Deleting':
      return {
        ...plain,
        severity: nowMs - since.getTime() < problemThresholds.waitingMs ? 'none' : 'warning',
        summary: `deleting for ${age(since)}${healthMessage.replace(/^[^;]*/, '')}`,
        next: [runbook('deletion-blocked')],
      };
    case 'Suspended':
      return pausedFinding(deployment, revisions, pods, age);
    case 'Healthy':
    case 'Progressing':
      return isStalled(deployment, nowMs)
        ? {
            ...plain,
            severity: deployment.readyReplicas === 0 ? 'critical' : 'warning',
            ...explainProblem(deployment, revisions, age),
          }
        : { ...plain, causes: revisions.slice(0, 1).map((each) => describe(each, age)) };
    default:
      return health satisfies never;
  }
}

/** A restart creates the Deployment from the spec, but the spec of an adopted one is incomplete. */
function adviseOnMissing({ request, adopted }: DeploymentStatus): Pick<Finding, 'causes' | 'next'> {
  const { identifier, namespace, type, error } = request;
  // It accepts no other change, and the finding about its deletion has the steps.
  if (type === 'DELETE') return {};
  const onPurpose =
    'If that was on purpose, or a restore of Windlass has brought back the record, delete or unadopt it.';
  if (adopted === null) {
    // A relabelled Deployment is in the way, and the error says what to do.
    if (error?.code === 'foreign-object') return { causes: [onPurpose] };
    return {
      causes: [onPurpose],
      next: [{ action: 'restart', label: 'restart, to create it again' }],
    };
  }
  const from = adopted.managedBy === 'Helm' ? ' --from helm' : '';
  const adopt = `windlass adopt ${namespace}/${adopted.name} --as ${identifier} --container ${adopted.container}${from}`;
  return {
    causes: [
      "Windlass can't create it again, because it was adopted.",
      `To bring it back, apply its manifest with kubectl, then run \`${adopt}\`.`,
      onPurpose,
    ],
  };
}

/** The problem may still go away, but somebody should know before the rollout's deadline. */
function isStalled(
  { health, healthReason, healthSince }: DeploymentRecord,
  nowMs: number,
): boolean {
  if (health !== 'Progressing' || progressReasons.includes(healthReason)) return false;
  return nowMs - healthSince.getTime() >= problemThresholds.waitingMs;
}

function explainProblem(
  deployment: DeploymentRecord,
  revisions: readonly ListedRevision[],
  age: Age,
): Pick<Finding, 'summary' | 'causes' | 'next'> {
  const { health, healthSince, readyReplicas } = deployment;
  const blame = findCause(deployment, revisions, age);
  const { look, page } = adviceFor(deployment);
  const outage = readyReplicas === 0 ? ', and no pod serves' : '';
  return {
    summary: `${health.toLowerCase()} for ${age(healthSince)}${outage}: ${describeReason(deployment)}`,
    causes: blame.causes,
    next: [look, ...blame.next, runbook(page)],
  };
}

/** People pause a rollout that fails. That is only a problem if too few pods serve meanwhile. */
function pausedFinding(
  deployment: DeploymentRecord,
  revisions: readonly ListedRevision[],
  pods: readonly Pod[] | null,
  age: Age,
): Finding {
  const { healthSince: since, replicas, readyReplicas: ready } = deployment;
  const isShort = ready < replicas;
  const lack = ready === 0 ? 'no pod serves' : `only ${ready} of ${replicas} pods are ready`;
  const paused = {
    severity: isShort ? (ready === 0 ? 'critical' : 'warning') : 'none',
    state: 'suspended',
    since,
    summary: `paused for ${age(since)}${isShort ? `, and ${lack}` : ''}: changes don't reach the pods`,
  } as const;
  const resume = { action: 'resume', label: 'resume' } as const;
  // Its health says nothing about the pods.
  const failing =
    pods?.filter(({ reason, deletedAt }) => reason !== null && deletedAt === null) ?? [];
  if (!isShort && failing.length === 0) return { ...paused, next: [resume] };
  const count = formatCount(failing.length, "pod doesn't", "pods don't");
  const blame = findCause(deployment, revisions, age);
  return {
    ...paused,
    causes: [
      ...failing.slice(0, 1).map(({ reason }) => `${count} run: ${reason}`),
      ...blame.causes,
    ],
    next: [
      { action: 'events', label: 'Kubernetes events' },
      { action: 'logs', label: 'log' },
      ...blame.next,
      resume,
    ],
  };
}

/** Without the pod's random name, and with the name that Kubernetes has for the problem. */
function describeReason({ healthMessage, healthReason }: DeploymentRecord): string {
  const message = healthMessage
    .replace(/^pod [a-z0-9.-]+: /, '')
    .replace(/ \(and (\d+) more\)$/, (_all, more) => ` (in ${Number(more) + 1} pods)`);
  return message.includes(healthReason) ? message : `${healthReason}, ${message}`;
}

function adviceFor({ healthReason, healthMessage }: DeploymentRecord): {
  look: NextStep;
  page: string;
} {
  if (isCrash(healthReason)) {
    const look = { action: 'logs', label: 'log before the crash', previous: true } as const;
    return { look, page: 'crash-loop' };
  }
  const look: NextStep =
    healthReason === 'NotReady'
      ? { action: 'logs', label: 'log' }
      : { action: 'events', label: 'Kubernetes events' };
  if (/Image/.test(healthReason)) return { look, page: 'image-pull' };
  return { look, page: /quota/.test(healthMessage) ? 'quota' : 'rollout-stuck' };
}

/** Which change has brought the pods that fail, and how to undo it. */
function findCause(
  deployment: DeploymentRecord,
  revisions: readonly ListedRevision[],
  age: Age,
): { readonly causes: readonly string[]; readonly next: readonly NextStep[] } {
  const applied = revisions.filter(({ status }) => status === 'SUCCESS');
  const [current] = applied;
  if (current === undefined) return { causes: [], next: [] };
  const end = applied.findIndex(({ spec }) => !runsTheSame(spec, current.spec));
  const samePods = end < 0 ? applied : applied.slice(0, end);
  const first = samePods.at(-1) ?? current;
  const worked = samePods.find(({ healthy }) => healthy);
  const edit = deployment.outsideChanges.find(
    ({ at, fields }) =>
      Date.parse(at ?? '') >= first.createdAt.getTime() - 1_000 && fields.some(isOfPods),
  );
  if (edit !== undefined) {
    const fields = edit.fields.filter(isOfPods).map((field) => field.replace(podPath, ''));
    const when = age(new Date(edit.at ?? ''));
    const cause = `${edit.manager} changed ${[...new Set(fields)].join(', ')} ${when} ago, outside of Windlass`;
    // The revision's own spec would also undo earlier edits that have worked, such as a hotfix.
    return { causes: [cause], next: worked === undefined ? [] : [podRollback] };
  }
  if (worked !== undefined) {
    const later = current === first ? [] : [describe(current, age)];
    const cause = `these pods have worked before; they came with ${describe(first, age)}`;
    return { causes: [cause, ...later], next: [] };
  }
  const cause = `since ${describe(first, age)}`;
  const target = applied.slice(samePods.length).find(({ healthy }) => healthy);
  if (target === undefined)
    return { causes: [cause, 'no earlier revision is known to have worked'], next: [] };
  const { revision } = first;
  const compare = {
    action: 'compare',
    label: `what revision ${revision} changed`,
    revision,
  } as const;
  return { causes: [cause], next: [compare, ...rollbackTo(target, current)] };
}

/** Says nothing to the reader. Keys of labels have dots too, so the last part of a path isn't enough. */
const podPath = /^spec\.template\.(?:spec\.|metadata\.)?(?:containers\[[^\]]*\]\.)?/;

function isOfPods(field: string): boolean {
  return field.startsWith('spec.template.');
}

/** A rollback to a revision restores its whole spec. That must not undo a later scaling or address. */
function rollbackTo({ revision, spec }: ListedRevision, current: ListedRevision): NextStep[] {
  const [before, now] = [spec, current.spec].map(({ replicas, service = null, ingress = null }) =>
    canonicalJson({ replicas, service, ingress }),
  );
  if (before === now) return [{ action: 'rollback', label: `roll back to ${revision}`, revision }];
  // A second one in a row changes nothing.
  return current.operation === 'ROLLBACK' ? [] : [podRollback];
}

const podRollback: NextStep = { action: 'rollback', label: 'roll back the pods' };

function describe(each: ListedRevision, age: Age): string {
  const what = describeRevision(each.operation, each.previousSpec, each.spec);
  return `revision ${each.revision} by ${each.createdBy}, ${age(each.createdAt)} ago: ${what}`;
}

/** A change that waits for too long, or that has failed and wasn't followed by another one. */
function changeFinding(status: DeploymentStatus, nowMs: number, age: Age): Finding | null {
  const { request, revisions, deadLetter, deployment } = status;
  const open = revisions.findLast((each) => each.status === 'OPEN');
  if (open !== undefined) {
    if (nowMs - open.createdAt.getTime() < problemThresholds.waitingMs) return null;
    // The health says why a deletion waits. Afterwards, only a worker's next try is missing.
    if (open.operation === 'DELETE' && (deployment?.health ?? 'Deleting') === 'Deleting')
      return null;
    const page = open.error === null ? 'changes-not-applied' : 'dead-letters';
    return {
      severity: 'warning',
      state: 'change-waits',
      since: open.createdAt,
      summary: `revision ${open.revision} has waited for ${age(open.createdAt)}: ${open.error?.message ?? 'no worker has applied it'}`,
      causes: [describe(open, age)],
      next: [runbook(page)],
    };
  }
  const [newest] = revisions;
  if (request.status !== 'FAILURE' || newest === undefined) return null;
  const since = request.updatedAt;
  const reason = request.error?.message ?? 'no reason is known';
  const isRecent = nowMs - since.getTime() < problemThresholds.failureMs;
  const isOpen = deadLetter === null ? isRecent : request.deadLettered;
  const replay: readonly NextStep[] =
    deadLetter === null || !isOpen
      ? []
      : [
          { action: 'replay', label: 'replay', id: deadLetter },
          { action: 'drop', label: 'drop', id: deadLetter },
          runbook('dead-letters'),
        ];
  if (!isOpen && deployment !== null) return null;
  const { revision } = newest;
  return {
    severity: isOpen ? 'warning' : 'none',
    state: 'change-failed',
    since,
    summary: `revision ${revision} failed ${age(since)} ago: ${reason}`,
    causes: [describe(newest, age)],
    next: [
      { action: 'compare', label: `what revision ${revision} changed`, revision },
      ...replay,
      ...(/quota/.test(reason) ? [runbook('quota')] : []),
    ],
  };
}

/** Such as `3 pods of revision 40 serve`. Null if none does, or nobody knows. */
function servingPods(deployment: DeploymentRecord, pods: readonly Pod[] | null): string | null {
  if (pods === null && deployment.unreadSince !== null) return null;
  const ready = pods?.filter((pod) => pod.ready && pod.deletedAt === null);
  const count = ready?.length ?? deployment.readyReplicas;
  if (count === 0) return null;
  const [revision = null, ...others] = new Set(ready?.map((pod) => pod.revision));
  const which = revision === null || others.length > 0 ? '' : ` of revision ${revision}`;
  return `${formatCount(count, 'pod')}${which} ${count === 1 ? 'serves' : 'serve'}`;
}
