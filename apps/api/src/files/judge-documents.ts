/** Combines a pass over the documents with their check: what each waits for, and its problems. Pure. */

import {
  type DeploymentSpec,
  getWaitLimitMs,
  isDatabaseReady,
  listSpecClaims,
  type PlannedDocument,
  type Prerequisite,
  planWaits,
  RequestStatus,
} from '@windlass/deployment-model';
import { shortName } from '@windlass/team-model';
import { toDryRunProblems } from '../common/http/dry-run.ts';
import type { Check } from './check-documents.ts';
import type { Problem } from './rejections.ts';
import type { FileResponse } from './schemas.ts';
import type { Written } from './types.ts';

export type Warnings = FileResponse['documents'][number]['warnings'];

export type Judged = Written & {
  readonly changed: boolean;
  readonly waitsFor: readonly Prerequisite[];
  readonly problems: readonly Problem[];
  readonly warnings: Warnings;
};

export type Judgement = { readonly documents: readonly Judged[]; readonly waitLimitMs: number };

export function judgeDocuments(written: readonly Written[], check: Check | null): Judgement {
  const planned = written.map((each) => toPlanned(each, check));
  const waits = planWaits(planned);
  const documents = written.map((each): Judged => {
    const { index, namespace } = each.document;
    const checked = check?.documents.get(index);
    const waitsFor = waits.get(index) ?? [];
    const own = each.kind === 'rejected' ? toDryRunProblems(each.error) : (checked?.problems ?? []);
    const problems = [...own, ...findHaltedDatabases(waitsFor, written)];
    const warnings = withoutInterimWarnings(checked?.result?.warnings ?? [], namespace, planned);
    return { ...each, changed: isChanged(each), waitsFor, problems, warnings };
  });
  return { documents, waitLimitMs: getWaitLimitMs(planned) };
}

function isChanged(written: Written): boolean {
  if (written.kind === 'database') return written.put.kind === 'accepted';
  return written.kind === 'deployment' && ['created', 'updated'].includes(written.action);
}

function toPlanned(written: Written, check: Check | null): PlannedDocument {
  const { index, kind, name, namespace, dependsOn } = written.document;
  const deployment = written.kind === 'deployment' ? written : null;
  return {
    index,
    kind,
    name,
    namespace,
    dependsOn,
    spec: deployment?.request.spec ?? null,
    applied: deployment?.applied ?? null,
    work: getWork(written),
    creates: check?.documents.get(index)?.creates ?? [],
    takesHostsFrom: deployment?.takesHostsFrom ?? [],
    isQuotaTight: check?.tightNamespaces.includes(namespace) ?? false,
  };
}

function getWork(written: Written): PlannedDocument['work'] {
  if (written.kind === 'database') {
    const { database, earlier, added } = written.put;
    return earlier.length + added.length === 0 && isDatabaseReady(database) ? 'none' : 'open';
  }
  if (written.kind !== 'deployment') return 'none';
  if (written.action !== 'unchanged') return 'new';
  return written.request.status === RequestStatus.Created ? 'open' : 'none';
}

/** The deployment would wait in vain. */
function findHaltedDatabases(
  waitsFor: readonly Prerequisite[],
  written: readonly Written[],
): Problem[] {
  return written.flatMap((each) => {
    if (each.kind !== 'database' || !each.projected.spec.halted) return [];
    if (!waitsFor.some(({ index }) => index === each.document.index)) return [];
    const { name, namespace } = each.projected;
    const message = `The database ${shortName(name)} is halted. Resume it first.`;
    const target = { kind: 'database', name, namespace } as const;
    return {
      code: 'conflict',
      field: null,
      message,
      next: [{ action: 'resume', label: 'Resume', target }],
    };
  });
}

/** A warning is about the state after one change. One document may create a claim that only another one mounts. */
export function withoutInterimWarnings(
  warnings: Readonly<Warnings>,
  namespace: string,
  documents: readonly { readonly namespace: string; readonly spec: DeploymentSpec | null }[],
): Warnings {
  const isMounted = (claim = '') =>
    documents.some(
      (each) => each.namespace === namespace && listSpecClaims(each.spec).includes(claim),
    );
  return warnings.filter(
    (each) => each.code !== 'claim-unmounted' || !isMounted(each.parameters?.claim),
  );
}
