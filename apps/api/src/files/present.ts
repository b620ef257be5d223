/** Builds the responses for a file: its dry run, and its progress. */
import { required } from '@windlass/base';
import { isCreation } from '@windlass/database-model';
import {
  chooseWaitingStep,
  type DatabaseEntry,
  type DeploymentEntry,
  describePrerequisites,
  findFailedOperation,
} from '@windlass/deployment-model';
import type { Leftover } from '@windlass/deployment-store';
import { shortName } from '@windlass/team-model';
import type { CallerTeams } from '../common/http/caller.ts';
import { addWaitReason, isOpen } from '../databases/complete.ts';
import { presentDatabase } from '../databases/schemas/database.ts';
import { presentOperation } from '../databases/schemas/operation.ts';
import { presentHealth } from '../deployments/schemas/deployment.ts';
import { presentRequest } from '../deployments/schemas/request.ts';
import { presentWaited } from '../deployments/wait-for-rollout.ts';
import { type Judged, judgeDocuments, withoutInterimWarnings } from './judge-documents.ts';
import type { FilePlan } from './plan-file.ts';
import type { Progress } from './read-file.ts';
import type { FileDryRun, FileResponse } from './schemas.ts';

export function presentDryRun({ rehearsal, check }: FilePlan): FileDryRun {
  const documents = judgeDocuments(rehearsal.written, check).documents.map((each) => {
    const { index, kind, name, namespace } = each.document;
    const result = check?.documents.get(index)?.result ?? null;
    return {
      index,
      kind,
      name,
      namespace,
      changed: each.changed,
      isNew: isNew(each),
      isPaused: each.kind === 'deployment' && each.request.spec.paused === true,
      waitsFor: [...each.waitsFor],
      message:
        each.waitsFor.length === 0
          ? ''
          : `It would wait for ${describePrerequisites(each.waitsFor)}`,
      problems: [...each.problems],
      ...presentFindings(each),
      result,
    };
  });
  const valid = documents.every(({ problems }) => problems.length === 0);
  return {
    valid,
    checked: check !== null,
    documents,
    leftovers: rehearsal.leftovers.map(presentLeftover),
  };
}

function isNew(judged: Judged): boolean {
  if (judged.kind === 'database') return judged.put.added.some(({ type }) => isCreation(type));
  return judged.kind === 'deployment' && judged.action === 'created';
}

function presentFindings(judged: Judged) {
  const jobs = judged.kind === 'deployment' ? judged.suspendedJobs : [];
  return { warnings: judged.warnings, ...(jobs.length > 0 && { suspendedJobs: [...jobs] }) };
}

function presentLeftover({ name, namespace, source }: Leftover): FileResponse['leftovers'][number] {
  const step = {
    action: 'delete',
    label: `Delete ${shortName(name)}`,
    target: { kind: 'deployment', name, namespace },
    condition: 'if it is no longer needed',
  } as const;
  return { name, namespace, source, next: [step] };
}

/** @param accepted the findings of the check, which only the first response has */
export function presentFile(
  progress: Progress,
  teams: CallerTeams,
  accepted: readonly Judged[] = [],
): FileResponse {
  const { file, state, verdicts, facts } = progress;
  const specs = [...facts.deployments.values()].map(({ record }) => record);
  const documents = file.documents.map((entry) => {
    const { index, kind, name, namespace, changed } = entry;
    const own =
      entry.kind === 'database'
        ? describeDatabase(progress, entry, teams)
        : describeDeployment(progress, entry, teams);
    const judged = accepted.find(({ document }) => document.index === index);
    const warnings = withoutInterimWarnings(
      facts.deployments.get(index)?.warnings ?? [],
      namespace,
      specs,
    );
    const findings = judged === undefined ? { warnings } : presentFindings(judged);
    const verdict = required(verdicts.get(index), 'a verdict');
    return { index, kind, name, namespace, changed, state: verdict.state, ...findings, ...own };
  });
  return {
    id: file.id,
    requestId: file.idempotencyKey,
    userId: file.userId,
    state,
    checked: file.checked,
    createdAt: file.createdAt.toISOString(),
    succeededAt: file.succeededAt?.toISOString() ?? null,
    documents,
    leftovers: file.leftovers.map(presentLeftover),
  };
}

function describeDeployment(progress: Progress, entry: DeploymentEntry, teams: CallerTeams) {
  const stored = required(progress.facts.deployments.get(entry.index), 'a visible deployment');
  const verdict = required(progress.verdicts.get(entry.index)?.wait, 'the verdict of a deployment');
  const { record, applied, earlierRevision, isInLaterFile } = stored;
  const deployment = verdict.hasHealth ? stored.deployment : null;
  const waited = verdict.outcome && presentWaited(verdict.outcome, { ...verdict, deployment });
  const health = deployment && presentHealth(deployment).healthMessage;
  return {
    waitsFor: [...entry.waitsFor],
    message: verdict.message ?? health ?? record.error?.message ?? describeOpen(progress, entry),
    versions: {
      revision: entry.revision,
      appliedRevision: applied?.revision ?? null,
      appliedImage: applied?.image ?? null,
      earlierRevision,
      isInLaterFile,
    },
    result: { ...presentRequest(record, teams), ...(waited && { waited }) },
  };
}

function describeOpen({ file, facts, verdicts }: Progress, entry: DeploymentEntry): string {
  const { own } = required(facts.deployments.get(entry.index), 'a visible deployment');
  if (own?.waitsFor) {
    const step = chooseWaitingStep(file, entry, facts, verdicts);
    const unmet = step?.kind === 'wait' ? step.unmet : own.waitsFor.prerequisites;
    return unmet.length === 0 ? 'Not applied yet' : `Waiting for ${describePrerequisites(unmet)}`;
  }
  if (own?.status !== 'OPEN') return 'Waiting for its pods';
  if (own.error !== null) return `Retrying: ${own.error.message}`;
  return own.release?.status === 'running' ? 'Running its release' : 'Not applied yet';
}

function describeDatabase({ facts }: Progress, entry: DatabaseEntry, teams: CallerTeams) {
  const stored = required(facts.databases.get(entry.index), 'a visible database');
  const unsettled = stored.operations.filter(({ isSettled }) => !isSettled);
  const operations = stored.operations.map((each) =>
    addWaitReason(each, unsettled, stored.database),
  );
  const database = presentDatabase(stored.database, teams);
  const failed = findFailedOperation(entry, operations);
  const current = failed ?? operations.find(isOpen);
  const health = database.status === 'present' ? database.healthStatus : database.status;
  const message =
    current === undefined
      ? health
      : [`${current.type} ${current.status}`, current.reason].filter(Boolean).join(': ');
  return {
    waitsFor: [],
    message,
    ...(failed && { failedOperation: failed.id }),
    result: { database, operations: operations.map(presentOperation) },
  };
}
