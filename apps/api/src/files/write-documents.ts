/**
 * Steps 3 and 5 of apply-file.ts: writes all documents in one transaction, each like its own PUT.
 * So a later document sees the databases, addresses and quota usage of the earlier ones.
 */
import { compareText, required } from '@windlass/base';
import { planSpec } from '@windlass/database-model';
import { type DatabaseRecord, lockDatabaseName, readConnections } from '@windlass/database-store';
import { listAddresses, listDatabases, Operation, toLongName } from '@windlass/deployment-model';
import {
  assumeDeleted,
  findApplied,
  lockHosts,
  lockNamespaces,
  lockRequest,
  lockRequests,
} from '@windlass/deployment-store';
import { WindlassError } from '@windlass/errors';
import { type Transaction } from '@windlass/postgres';
import { setJobsRunning } from '@windlass/team-store';
import { toScope } from '../common/http/caller.ts';
import { writePut } from '../databases/put.ts';
import type { DeploymentDeps } from '../deployments/dependencies.ts';
import { toChangeInput } from '../deployments/put.ts';
import { listRivals } from '../tenancy/teams/hosts.ts';
import type { Document } from './authorize-documents.ts';
import type { FileDeps } from './dependencies.ts';
import { toDocumentError } from './rejections.ts';
import type {
  Deletion,
  FileRequest,
  Outcome,
  Pass,
  Prepared,
  WriteInput,
  Written,
} from './types.ts';
import { writeDeployment } from './write-deployment.ts';

/** Takes all locks first, each kind in a fixed order, so that two files can't deadlock. */
export async function lockDocuments(tx: Transaction, file: FileRequest): Promise<void> {
  const { command, documents, deletions } = file;
  await lockNamespaces(
    tx,
    documents.map(({ namespace }) => namespace),
  );
  const previews = new Set(documents.flatMap(({ caller }) => caller.previewId ?? []));
  if (file.runJobs !== null) for (const id of previews) await setJobsRunning(tx, id, file.runJobs);
  const byName = documents.toSorted((left, right) => compareText(left.name, right.name));
  for (const { kind, name, caller } of byName) {
    if (kind === 'database') await lockDatabaseName(tx, toScope(caller), name);
  }
  const deployments = documents.flatMap(({ kind, name }) => (kind === 'deployment' ? name : []));
  const deleted = deletions.map(({ facts }) => facts.target.name);
  await lockRequests(tx, toScope(command.caller), [...deployments, ...deleted]);
  if (documents.some(hasContestedHost)) await lockHosts(tx);
}

/** Only a host that other namespaces may use too needs the lock that all teams share. */
function hasContestedHost({ caller, namespace, spec }: Document): boolean {
  return listAddresses(spec?.ingress).some(
    ({ host }) => listRivals(caller, namespace, host).length > 0,
  );
}

/** Call `lockDocuments` first. If any document is rejected, the transaction must be rolled back. */
export async function writeDocuments(
  deps: FileDeps,
  tx: Transaction,
  file: FileRequest,
  prepared: Prepared,
): Promise<Pass> {
  const deletions = await assumeDeletions(deps, tx, file);
  const written: Written[] = [];
  for (const document of file.documents) {
    const outcome = await writeDocument(deps, tx, {
      file,
      prepared,
      document,
      earlier: written,
    }).catch((error: unknown): Outcome => ({ kind: 'rejected', error: toDocumentError(error) }));
    written.push({ ...outcome, document });
  }
  return { deletions, written };
}

async function writeDocument(deps: FileDeps, tx: Transaction, input: WriteInput): Promise<Outcome> {
  const { prepared, document, earlier } = input;
  if (document.error !== null) throw document.error;
  if (document.spec === null) {
    const put = required(prepared.databases.get(document.index), 'a prepared database');
    if (put instanceof WindlassError) throw put;
    const accepted = await writePut(deps.databases, tx, put);
    const spec = planSpec(accepted.database.spec, [...accepted.earlier, ...accepted.added]);
    return { kind: 'database', put: accepted, projected: { ...accepted.database, spec } };
  }
  const names = listDatabases(document);
  const databases = earlier.filter(
    (each) => each.document.kind === 'database' && names.includes(toLongName(each.document)),
  );
  if (databases.some(({ kind }) => kind === 'rejected')) return { kind: 'skipped' };
  const projected = databases.flatMap((each) => (each.kind === 'database' ? each.projected : []));
  for (const each of projected) requireOperator(each);
  const deployments = {
    ...prepared.deployments,
    readDatabaseConnections: toReader(deps, projected),
  };
  return writeDeployment(deployments, tx, input, document.spec);
}

/** Its address depends on the operator, which can't be chosen during an outage. */
function requireOperator({ name, operator }: DatabaseRecord): void {
  if (operator !== null) return;
  const detail = `The address of the new database ${name} is unknown until the cluster responds. Try again, or apply the database first.`;
  throw new WindlassError('unavailable', detail);
}

/** Variables can use a read-only login that an operation of the same file turns on. */
function toReader(
  { databases: { databases: store } }: FileDeps,
  projected: readonly DatabaseRecord[],
): DeploymentDeps['readDatabaseConnections'] {
  const resolveDatabase: typeof store.resolveDatabase = async (...query) => {
    const found = await store.resolveDatabase(...query);
    return projected.find(({ id }) => id === found?.id) ?? found;
  };
  return readConnections.bind(null, { resolveDatabase });
}

/** Leaves out the deployments that are already gone. */
async function assumeDeletions(deps: FileDeps, tx: Transaction, file: FileRequest) {
  const deletions: Deletion[] = [];
  for (const permit of file.deletions) {
    const { caller, facts } = permit;
    const locked = await lockRequest(tx, toScope(caller), { identifier: facts.target.name });
    if (locked === null || locked.holderId === null) continue;
    const { current } = locked;
    const command = { ...file.command, caller };
    const input = {
      ...toChangeInput(deps.deployments, command, current.identifier, null),
      operation: Operation.Delete,
    };
    const change = { spec: current.spec, patch: {} };
    const applied = await findApplied(tx, current);
    await assumeDeleted(tx, locked);
    const planned = {
      kind: 'planned',
      request: current,
      input,
      change,
      applied,
      shortages: [],
    } as const;
    deletions.push({ permit, planned });
  }
  return deletions;
}
