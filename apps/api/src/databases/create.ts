/** Accepts a new database: completes and checks its spec, then saves it with its first operation. */
import { randomInt } from 'node:crypto';
import { shortName } from '@windlass/base';
import {
  checkChange,
  checkDatabaseVersion,
  type DatabaseSpec,
  defaultSpec,
  findNewestVersion,
  reservedNames,
  resolveVersion,
  type SpecChange,
  toResourceName,
} from '@windlass/database-model';
import { DatabaseStatus, type NewDatabase } from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { buildNamespaceContext } from '../common/auth/namespaces.ts';
import { type Caller, toScope } from '../common/http/caller.ts';
import { type Command, toWriteContext } from '../common/use-cases/command.ts';
import { chooseNamespace } from '../common/use-cases/names.ts';
import { scheduleProblem } from './backups.ts';
import { type EngineOffer, findOffer } from './catalogue.ts';
import { type ChangeResult, completeOperation } from './complete.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { chooseArchiveVersion, findRestore, type Restore } from './restore.ts';
import type { CreateDatabaseBody } from './schemas/database.ts';

export async function createDatabase(
  deps: DatabaseDeps,
  command: Command,
  body: CreateDatabaseBody,
): Promise<ChangeResult> {
  const { creation } = await prepareCreation(deps, command.caller, body);
  const context = { ...toWriteContext(command, 'CREATE DATABASE', body), ...deps.limits };
  const outcome = await deps.databases.createDatabase({ ...context, ...creation });
  return completeOperation(deps, command, body.name, outcome);
}

/** @throws WindlassError if the body is not valid, or not allowed */
export async function prepareCreation(
  deps: DatabaseDeps,
  caller: Caller,
  sent: CreateDatabaseBody,
): Promise<{ readonly creation: NewDatabase; readonly offer: EngineOffer | null }> {
  const requested = chooseNamespace(sent.name, sent.namespace);
  const source = await findRestore(deps, caller, sent, requested);
  const operator = source?.operator ?? null;
  const offer = await findOffer(deps.kube, { engine: sent.engine, operator });
  const current = source?.database?.spec.version ?? null;
  const body =
    sent.version === undefined
      ? sent
      : { ...sent, version: resolveVersion(offer?.offers ?? [], sent.version, current) };
  const spec = {
    ...buildSpec(body, offer, source),
    ...(source?.from.archive && { version: chooseArchiveVersion(source, offer, sent.version) }),
  };
  const namespace = requested ?? source?.database?.namespace ?? deps.defaultNamespace;
  requireValidSpec(body, spec, offer, source);
  const rejection = deps.namespaceAdmission(buildNamespaceContext(caller, namespace));
  if (rejection !== null) {
    // A deleted database can be created again in its namespace, even if that is no longer allowed.
    const former = await deps.databases.getLastDatabase(toScope(caller), body.name);
    if (former?.status !== DatabaseStatus.Deleted || former.namespace !== namespace)
      throw rejection;
  }
  await requireNoUnknownObject(deps, shortName(body.name), namespace);
  const creation = {
    name: body.name,
    namespace,
    resourceName: toResourceName(body.name, randomSuffix()),
    engine: body.engine,
    operator: offer?.driver.operator ?? null,
    spec,
    requested: getRequestedFields(body),
    deletionProtection: body.deletionProtection ?? false,
  };
  return { creation, offer };
}

/** Without this check, a pipeline would create an empty database, and connect to that one. */
async function requireNoUnknownObject({ recovery }: DatabaseDeps, name: string, namespace: string) {
  const found = (await recovery.listUnknown()).find(
    (each) => each.kind === 'database' && each.identifier === name && each.namespace === namespace,
  );
  if (found === undefined) return;
  throw new WindlassError(
    'conflict',
    `A database ${shortName(name)} already runs as ${namespace}/${found.name}, but Windlass has no record of it. To manage it again, run \`windlass db adopt ${namespace}/${found.name} --as ${shortName(name)}\`, or ask an admin to.`,
  );
}

/** Missing fields are taken from the backup's database, or else from the defaults. */
function buildSpec(
  body: CreateDatabaseBody,
  offer: EngineOffer | null,
  source: Restore | null,
): DatabaseSpec {
  const version = offer === null ? null : findNewestVersion(offer.offers);
  const usual = source?.database?.spec ?? { ...defaultSpec, version };
  return {
    ...usual,
    ...getRequestedFields(body),
    halted: false,
    backupsDeclined: body.backupSchedule === null,
    restoredFrom: source?.from ?? null,
  };
}

export function getRequestedFields(body: CreateDatabaseBody): SpecChange {
  return Object.fromEntries(Object.entries(body).filter(([field]) => field in defaultSpec));
}

function requireValidSpec(
  { name, version }: CreateDatabaseBody,
  spec: DatabaseSpec,
  offer: EngineOffer | null,
  source: Restore | null,
): void {
  const short = shortName(name);
  const problems: FieldProblem[] = reservedNames.includes(short)
    ? [{ field: 'name', message: `must not be ${short}, because the API uses this path` }]
    : [];
  const schedule = scheduleProblem(spec.backupSchedule);
  if (schedule !== null) problems.push(schedule);
  if (offer !== null) {
    // Compares the spec with itself, because rules such as "storage can only grow" only apply to
    // changes. Parameters count as new, unless the backup's database has them.
    const { replicas, config } = spec;
    const compared = { ...spec, config: source?.database?.spec.config ?? {} };
    problems.push(...checkChange(offer.driver, compared, { replicas, config }));
    const current = source?.database?.spec.version ?? null;
    const message =
      version === undefined || source?.from.archive !== undefined
        ? null
        : checkDatabaseVersion(offer.offers, version, current, source?.version);
    if (message !== null) problems.push({ field: 'version', message });
  }
  if (problems.length === 0) return;
  throw new WindlassError('validation-failed', 'Some fields of the database are not valid.', {
    fields: problems,
  });
}

const suffixCharacters = 'abcdefghijklmnopqrstuvwxyz0123456789';
const suffixLength = 5;

function randomSuffix(): string {
  return Array.from(
    { length: suffixLength },
    () => suffixCharacters[randomInt(suffixCharacters.length)],
  ).join('');
}
