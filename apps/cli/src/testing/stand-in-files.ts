/** The responses of /api/v1/files, for the stub API in stand-in.ts. Each document is done by default. */
import { defaultSpec } from '@windlass/database-model/defaults';
import { healthy, type StubResponse } from './stand-in.ts';

const toCommon = (index: number) => ({ index, namespace: 'shop', waitsFor: [], warnings: [] });
const toDocuments = (all: readonly object[]) =>
  all.map((each, index) => ({ ...toCommon(index), changed: true, message: '', ...each }));

/** Its revision 2 is applied, and revision 1 undoes it. @param result fields of its request */
export function deploymentDocument(name: string, state = 'done', result: object = {}) {
  const applied = { appliedRevision: 2, appliedImage: 'a:2' };
  const versions = { revision: 2, ...applied, earlierRevision: 1, isInLaterFile: false };
  const own = { ...healthy, id: name, identifier: name, ...result };
  return { kind: 'deployment', name, state, versions, result: own };
}

export function databaseDocument(name: string, state = 'done', operations: object[] = []) {
  const result = { database: { name, spec: defaultSpec }, operations };
  return { kind: 'database', name, state, changed: operations.length > 0, result };
}

export function appliedFile(...documents: { readonly state: string }[]): StubResponse {
  const states = documents.map(({ state }) => state);
  const unlessFailed = states.every((each) => each === 'done') ? 'succeeded' : 'progressing';
  const state = states.includes('failed') ? 'failed' : unlessFailed;
  return [200, { id: 'f', state, checked: true, leftovers: [], documents: toDocuments(documents) }];
}

/** @param problems those of each document, which is a deployment */
export function fileDryRun(...problems: (readonly object[])[]): StubResponse {
  const result = { valid: true, problems: [], changes: [], diff: [] };
  const documents = toDocuments(
    problems.map((own) => ({ kind: 'deployment', name: 'web', problems: withTexts(own), result })),
  );
  return [200, { valid: problems.flat().length === 0, checked: true, leftovers: [], documents }];
}

/** Its status and code are arbitrary, because each problem has its own code. */
export function rejectedFile(index: number, ...problems: object[]): StubResponse {
  const documents = [{ index, problems: withTexts(problems) }];
  return [409, { status: 409, code: 'conflict', title: '', detail: 'Rejected.', documents }];
}

function withTexts(problems: readonly object[]): object[] {
  return problems.map((each) => ({ message: '', ...each }));
}
