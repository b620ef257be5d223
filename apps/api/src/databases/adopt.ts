/** Adopts a resource that already runs: its current state becomes the spec of a new database. */

import { citeGuide } from '@windlass/base';
import {
  type ClusterObject,
  checkChange,
  type DatabaseSpec,
  type Driver,
  drivers,
  OperationType,
  readAdoption,
} from '@windlass/database-model';
import { createByPut, findCreationRetry, type NewDatabase } from '@windlass/database-store';
import { findManagingTool, toolTitles } from '@windlass/deployment-model';
import { WindlassError } from '@windlass/errors';
import { toUserLabel } from '@windlass/kube';
import { isManaged, labelNames } from '@windlass/kube-model';
import { parseUserId, shortName } from '@windlass/team-model';
import { clusterDeadlineMs, orUnserved, requireKube } from '../common/cluster/connection.ts';
import type { Caller } from '../common/http/caller.ts';
import { type Command, toWriteContext } from '../common/use-cases/command.ts';
import { chooseNamespace } from '../common/use-cases/names.ts';
import { listSchemaProblems, type SpecValidator } from '../common/use-cases/spec-validator.ts';
import { requireAdmin } from '../tenancy/authorization/roles.ts';
import { type ChangeResult, completeOperation } from './complete.ts';
import { requireUnreservedName } from './create.ts';
import type { DatabaseDeps } from './dependencies.ts';
import { dryRunInCluster } from './dry-run.ts';
import { toError } from './errors.ts';
import { toRejectedDryRun } from './put.ts';
import type { AdoptDatabaseBody } from './schemas/adoption.ts';
import type { DatabaseDryRun } from './schemas/put.ts';

type AdoptInput = {
  readonly name: string;
  readonly body: AdoptDatabaseBody;
  /** Checks the body of a PUT. */
  readonly validateSpec: SpecValidator;
};

export async function adoptDatabase(
  deps: DatabaseDeps,
  command: Command,
  input: AdoptInput,
): Promise<ChangeResult | DatabaseDryRun> {
  const { name, body } = input;
  const { databases } = deps;
  const context = { ...toWriteContext(command, `ADOPT DATABASE ${name}`, body), ...deps.limits };
  if (!command.isDryRun) {
    // A retry must not depend on the resource, which the first attempt has changed.
    const outcome =
      (await databases.transaction((tx) => findCreationRetry(tx, context))) ??
      (await databases.createDatabase({ ...context, ...(await prepare(deps, command, input)) }));
    return completeOperation(deps, command, name, outcome);
  }
  try {
    const adoption = { ...context, ...(await prepare(deps, command, input)) };
    const put = await databases.transaction((tx) => createByPut(tx, adoption), { rollBack: true });
    if (!('added' in put)) throw toError(put, name);
    const verdict = await dryRunInCluster(deps, command, put);
    const operations = verdict.valid ? [{ type: OperationType.Adopt, change: adoption.spec }] : [];
    return { ...verdict, operations, settings: {} };
  } catch (error) {
    return toRejectedDryRun(error);
  }
}

/** @throws WindlassError if the caller can't adopt this resource */
async function prepare(
  deps: DatabaseDeps,
  { caller }: Command,
  { name, body, validateSpec }: AdoptInput,
): Promise<NewDatabase> {
  const { namespace, resource: resourceName = shortName(name) } = body;
  chooseNamespace(name, namespace);
  if (body.owner !== undefined) checkOwner(caller, body.owner);
  // Check this first, so that the caller can't learn what runs in other namespaces.
  const outside = deps.adoptionAdmission(caller, namespace);
  if (outside !== null) throw outside;
  requireUnreservedName(name);
  const { driver, resource } = await requireResource(deps, { ...body, resource: resourceName });
  const title = `The ${driver.resource.kind} ${namespace}/${resourceName}`;
  const manager = await findManager(deps, caller, resource);
  if (manager !== null) throw new WindlassError('conflict', `${title} ${manager}.`);
  const options = { namespace, deadlineMs: clusterDeadlineMs };
  const { schedules, kind, backupSelector } = driver.backups;
  const kube = requireKube(deps.kube);
  const [scheduled, backups] = await Promise.all([
    orUnserved(kube.listAll(schedules.kind, options)),
    orUnserved(kube.listAll(kind, { ...options, labelSelector: backupSelector(resourceName) })),
  ]);
  const read = readAdoption(driver, resource, scheduled?.items ?? [], backups?.items ?? []);
  if (!read.ok) throw new WindlassError('conflict', `${title} ${read.error}.`);
  const { spec, adopted } = read.value;
  const fields = findSpecProblems(driver, spec, validateSpec);
  if (fields.length > 0) {
    const detail = `${title} has values that Windlass does not support. Change them with kubectl first.`;
    throw new WindlassError('validation-failed', detail, { fields });
  }
  const { engine, operator } = driver;
  const adoption = { adopted, ownerId: body.owner ?? findOwner(caller, resource) };
  return {
    name,
    namespace,
    resourceName,
    engine,
    operator,
    spec,
    adoption,
    deletionProtection: false,
  };
}

async function requireResource(
  deps: DatabaseDeps,
  { namespace, resource: name, engine }: AdoptDatabaseBody & { readonly resource: string },
) {
  const key = { namespace, name, deadlineMs: clusterDeadlineMs };
  const reads = drivers
    .filter((driver) => engine === undefined || driver.engine === engine)
    .map(async (driver) => {
      const resource = await orUnserved(requireKube(deps.kube).get(driver.resource, key));
      return resource === null ? [] : [{ driver, resource }];
    });
  const [found, other] = (await Promise.all(reads)).flat();
  if (found === undefined)
    throw new WindlassError('not-found', `The cluster has no database ${namespace}/${name}.`);
  if (other === undefined) return found;
  throw new WindlassError('validation-failed', `Several databases are called ${name}.`, {
    fields: [{ field: 'engine', message: 'is required' }],
  });
}

/** Who else manages the resource, and what to do about it. Null if nobody does. */
async function findManager(
  { databases }: DatabaseDeps,
  caller: Caller,
  resource: ClusterObject,
): Promise<string | null> {
  const { metadata } = resource;
  const { name = '', namespace = '', labels = {} } = metadata;
  const tool = findManagingTool(resource);
  const label = isManaged(metadata) ? undefined : labels[labelNames.managedBy];
  const title = tool === null ? label : toolTitles[tool];
  if (title)
    return `is managed by ${title}, which would undo changes. Release it from there without deleting it, and remove that tool's labels and annotations (see ${citeGuide('adoptDatabase')})`;
  if (!isManaged(metadata) || caller.role === 'admin') return null;
  // The store rejects it with a better message.
  if ((await databases.readResourceOwners(namespace, [name])).has(name)) return null;
  return 'was created by Windlass, but has no record here, so it may belong to another installation. Ask an admin to adopt it';
}

/** An export of the database must be a valid PUT. It leaves out a missing CPU or memory request. */
function findSpecProblems(driver: Driver, spec: DatabaseSpec, validateSpec: SpecValidator) {
  const { replicas, cpu, memory, storage, config, backupSchedule } = spec;
  const body = { engine: driver.engine, replicas, storage, config };
  const isValid = validateSpec({ ...body, ...(cpu && { cpu }), ...(memory && { memory }) });
  const schedule = checkChange(driver, spec, { backupSchedule });
  return [...(isValid ? [] : listSchemaProblems(validateSpec)), ...schedule];
}

/** The schema only checks the ASCII characters of the ID. */
function checkOwner(caller: Caller, owner: string): void {
  requireAdmin(caller, 'adopt a database for another user');
  const parsed = parseUserId(owner);
  if (parsed.ok) return;
  throw new WindlassError('validation-failed', 'The owner is not a valid user ID.', {
    fields: [{ field: 'owner', message: parsed.error }],
  });
}

/** An admin gives a database back to its former owner, unless the label only has a hash of the ID. */
function findOwner({ role, userId }: Caller, { metadata }: ClusterObject): string {
  const label = role === 'admin' && isManaged(metadata) && metadata.labels?.[labelNames.user];
  return label && toUserLabel(label) === label ? label : userId;
}
