/**
 * Judges an accepted file from what is stored about its deployments and databases. Clients and
 * workers get the same verdict. Read next: ../rollout/judge-wait.ts.
 */
import { required } from '@windlass/base';
import { shortName } from '@windlass/team-model';
import type { RevisionError } from '../requests/index.ts';
import type { RevisionCode } from '../requests/revision-codes.ts';
import {
  judgeRequest,
  judgeRollout,
  type ObservedRollout,
  type OwnRevision,
  type WaitedRequest,
  WaitOutcome,
  type WaitVerdict,
} from '../rollout/judge-wait.ts';
import { describePrerequisites } from './plan-waits.ts';
import type {
  AppliedFile,
  DatabaseEntry,
  DeploymentEntry,
  FileEntry,
  Prerequisite,
} from './types.ts';

/** Public, so never rename one. The descriptions are part of the OpenAPI document. */
export const documentStates = {
  waiting: 'It waits for other documents.',
  applying: 'A worker applies it, runs its release command, or runs its operations.',
  starting: 'It is applied, and not healthy yet.',
  unhealthy: "This file hasn't changed it, and it is not healthy. It may still recover.",
  done: 'It runs as the document describes.',
  failed: 'It has failed, is paused, or was replaced by a later change.',
} as const;
type DocumentState = keyof typeof documentStates;

export const fileStates = ['progressing', 'succeeded', 'failed'] as const;
export type FileState = (typeof fileStates)[number];

type DeploymentProgress = {
  readonly record: WaitedRequest;
  /** Null if it is no longer kept. */
  readonly own: OwnRevision | null;
  readonly deployment: ObservedRollout | null;
};

export type DatabaseProgress = {
  readonly database: {
    readonly status: string;
    readonly health: string;
    /** Set if the health is out of date. */
    readonly unreadSince: Date | null;
  };
  readonly operations: readonly {
    readonly id: string;
    readonly status: string;
    readonly endedAt: Date | null;
  }[];
};

/** By the document's index. A resource is missing once its history was deleted. */
export type FileFacts = {
  readonly deployments: ReadonlyMap<number, DeploymentProgress>;
  readonly databases: ReadonlyMap<number, DatabaseProgress>;
  readonly nowMs: number;
};

export type DocumentVerdict = {
  readonly state: DocumentState;
  /** Only for a deployment: what a wait for its revision would return now. */
  readonly wait?: WaitVerdict;
};

/** By the document's index. */
export type FileVerdicts = ReadonlyMap<number, DocumentVerdict>;

export function judgeDocuments(file: AppliedFile, facts: FileFacts): FileVerdicts {
  return new Map(file.documents.map((entry) => [entry.index, judgeDocument(file, entry, facts)]));
}

/** A file only succeeds if all its documents are done at the same time. */
export function getFileState(verdicts: FileVerdicts): FileState {
  const states = [...verdicts.values()].map(({ state }) => state);
  if (states.includes('failed')) return 'failed';
  return states.every((state) => state === 'done') ? 'succeeded' : 'progressing';
}

/** Pods can recover, and a rollout can be resumed. A revision that has failed or was replaced can't. */
export function mayStillSucceed(verdicts: FileVerdicts): boolean {
  const recoverable: readonly unknown[] = [
    WaitOutcome.Degraded,
    WaitOutcome.Drifted,
    WaitOutcome.Suspended,
  ];
  return [...verdicts.values()].every(
    ({ state, wait }) => state !== 'failed' || recoverable.includes(wait?.outcome),
  );
}

export function judgeDocument(
  file: AppliedFile,
  entry: FileEntry,
  facts: FileFacts,
): DocumentVerdict {
  if (entry.kind === 'database')
    return { state: judgeDatabase(entry, facts.databases.get(entry.index)) };
  const progress = facts.deployments.get(entry.index);
  if (progress === undefined) return { state: 'failed' };
  const { record, own, deployment } = progress;
  const wait =
    judgeRequest(record, entry.revision, own, 'rollout') ??
    judgeRollout({ record, own, deployment, isOwn: entry.changed, previous: null }, facts.nowMs);
  return { state: toDeploymentState(wait, progress, isUnderTest(file, entry)), wait };
}

/**
 * Whether bad health is the fault of the file. Otherwise, the file's changes may repair it. A run
 * that changes nothing continues the earlier one, and has nothing that could.
 */
function isUnderTest({ documents }: AppliedFile, entry: DeploymentEntry): boolean {
  const isRepeated = entry.firstRevision !== null && !documents.some(({ changed }) => changed);
  return entry.changed || isRepeated;
}

function toDeploymentState(
  { outcome }: WaitVerdict,
  { record, own }: DeploymentProgress,
  isTested: boolean,
): DocumentState {
  switch (outcome) {
    case WaitOutcome.Healthy:
    case WaitOutcome.Unverified:
    case WaitOutcome.Applied:
      return 'done';
    case WaitOutcome.Degraded:
    case WaitOutcome.Drifted:
      return isTested ? 'failed' : 'unhealthy';
    case null:
      if (own?.waitsFor) return 'waiting';
      return record.status === 'CREATED' ? 'applying' : 'starting';
    default:
      return 'failed';
  }
}

function judgeDatabase(
  entry: DatabaseEntry,
  progress: DatabaseProgress | undefined,
): DocumentState {
  if (progress === undefined) return 'failed';
  const { database, operations } = progress;
  if (findFailedOperation(entry, operations) !== undefined) return 'failed';
  if (operations.some(({ endedAt }) => endedAt === null)) return 'applying';
  if (database.status !== 'present') return 'failed';
  if (isDatabaseReady(database) || database.health === 'halted') return 'done';
  return operations.length > 0 ? 'starting' : 'unhealthy';
}

export function isDatabaseReady({ health, unreadSince }: DatabaseProgress['database']): boolean {
  return unreadSince === null && (health === 'healthy' || health === 'degraded');
}

export function findFailedOperation<Each extends DatabaseProgress['operations'][number]>(
  entry: DatabaseEntry,
  operations: readonly Each[],
): Each | undefined {
  const optional = entry.operations.filter(({ isOptional }) => isOptional).map(({ id }) => id);
  return operations.find(({ id, status, endedAt }) => {
    const isExpected = status === 'done' || (status === 'superseded' && optional.includes(id));
    return endedAt !== null && !isExpected;
  });
}

export type WaitingStep =
  | { readonly kind: 'start' }
  | { readonly kind: 'wait'; readonly unmet: readonly Prerequisite[] }
  | { readonly kind: 'fail'; readonly error: RevisionError };

/** What becomes of a deployment's revision. Null if it doesn't wait for this file's documents. */
export function chooseWaitingStep(
  file: AppliedFile,
  entry: DeploymentEntry,
  facts: FileFacts,
  verdicts: FileVerdicts,
): WaitingStep | null {
  const progress = facts.deployments.get(entry.index);
  if (progress?.own?.waitsFor?.file !== file.id) return null;
  if (progress.record.revision !== entry.revision) {
    const message = `Revision ${progress.record.revision} was made while this one waited for other documents of its file.`;
    return toFailure('superseded', message, null);
  }
  const getState = ({ index }: Prerequisite) => required(verdicts.get(index), 'a verdict').state;
  const failed = entry.waitsFor.find((each) => getState(each) === 'failed');
  if (failed !== undefined) {
    const message = `It was not applied, because ${failed.kind} ${shortName(failed.name)}, which it waited for, has not succeeded.`;
    return toFailure('prerequisite-failed', message, findEntry(file, failed));
  }
  const unmet = entry.waitsFor.filter((each) => !isMet(each, getState(each), facts));
  const [first] = unmet;
  if (first === undefined) return { kind: 'start' };
  if (facts.nowMs < file.deadline.getTime()) return { kind: 'wait', unmet };
  const message = `It was not applied, because it has waited too long for ${describePrerequisites(unmet)}.`;
  return toFailure('prerequisite-failed', message, findEntry(file, first));
}

function isMet({ index, until }: Prerequisite, state: DocumentState, facts: FileFacts): boolean {
  if (until === 'applied') return facts.deployments.get(index)?.own?.status === 'SUCCESS';
  const database = facts.databases.get(index)?.database;
  return state === 'done' && (database === undefined || isDatabaseReady(database));
}

function findEntry({ documents }: AppliedFile, { index }: Prerequisite): FileEntry | null {
  return documents.find((each) => each.index === index) ?? null;
}

function toFailure(code: RevisionCode, message: string, cause: FileEntry | null): WaitingStep {
  if (cause === null) return { kind: 'fail', error: { code, message } };
  const { kind, name, namespace } = cause;
  const label = `View ${kind} ${shortName(name)}`;
  const next = [{ action: 'why', label, target: { kind, name, namespace } }] as const;
  return { kind: 'fail', error: { code, message, next } };
}
