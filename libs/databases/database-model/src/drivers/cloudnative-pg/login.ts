/**
 * The read-only login with CloudNativePG: a role in `spec.managed.roles`, and a Secret with its
 * password. The operator ignores roles that aren't listed. So a login that is off stays in the list
 * as a disabled role, wherever the data may contain it. See design decision 0097.
 */

import { canonicalJson } from '@windlass/base';
import type { MergePatch } from '../../cluster/writes.ts';
import { isCreation, isLoginChange, OperationType } from '../../spec/operations.ts';
import { checkLoginVersion } from '../../spec/read-only-login.ts';
import { type ClusterObject, type DatabaseSpec, Engine } from '../../spec/types.ts';
import type { ChangeInput, ChangeProgress, LiveState, LoginDriver } from '../driver.ts';
import { asString, field, listField } from '../fields.ts';
import { toOwnerReferences } from '../manifests.ts';
import { toUrl } from '../url.ts';
import { cloudNativePgKinds } from './backups.ts';

const roleName = 'windlass_reader';
/** On the Secret. It keeps a repeated write from replacing the password again. */
const sourceName = 'windlass.dev/password-requested-at';
/**
 * On the Cluster. The primary only compares the roles when the Cluster changes. After a GRANT or a
 * REVOKE, nothing does, so the role would be reported as pending forever.
 */
const recheckName = 'windlass.dev/roles-requested-at';
/** Each write of that annotation also wakes the worker, so this prevents a busy loop. */
const recheckIntervalMs = 2_000;

/** What a missing field of a role means. Other fields, such as `connectionLimit`, give no rights. */
const roleDefaults = {
  ensure: 'present',
  login: false,
  inherit: true,
  inRoles: [],
  passwordSecret: null,
  disablePassword: false,
  superuser: false,
  createdb: false,
  createrole: false,
  replication: false,
  bypassrls: false,
};

const toSecretName = (resourceName: string) => `${resourceName}-reader`;
const listRoles = ({ spec }: ClusterObject) => listField(spec, 'managed', 'roles');
const isReader = (role: unknown) => field(role, 'name') === roleName;
const isWanted = ({ spec, change }: ChangeInput) => change.readOnlyLogin ?? spec.readOnlyLogin;

export const cloudNativePgLogin: LoginDriver = {
  getSecrets: (resourceName) => ({
    secret: { name: toSecretName(resourceName), usernameKey: 'username', passwordKey: 'password' },
    urlSecret: { name: toSecretName(resourceName), key: 'uri' },
  }),
  findProblem,
  readPasswordSource,
  planSecret: (input, live, { password, address }) => {
    if (isSecretWritten(input, live)) return null;
    const { name: resourceName = '', namespace = '' } = live.resource.metadata;
    const metadata = {
      name: toSecretName(resourceName),
      namespace,
      // The first label makes it a part of the database's data. With the second, the operator watches it.
      labels: { 'cnpg.io/cluster': resourceName, 'cnpg.io/reload': 'true' },
      ownerReferences: toOwnerReferences(
        cloudNativePgKinds.clusters,
        { resourceName },
        live.resource,
      ),
    };
    if (!needsPassword(input, live.secret)) return { metadata };
    const uri = toUrl(Engine.Postgres, address, roleName, password);
    return {
      metadata: { ...metadata, annotations: { [sourceName]: input.acceptedAt.toISOString() } },
      type: 'kubernetes.io/basic-auth',
      stringData: { username: roleName, password, uri },
    };
  },
  planRole,
};

/** It is never dropped: that fails if it owns a large object, or has been granted anything. */
function toRole(resourceName: string, isOn: boolean): object {
  if (!isOn) return { name: roleName, login: false, disablePassword: true };
  const passwordSecret = { name: toSecretName(resourceName) };
  return { name: roleName, login: true, inRoles: ['pg_read_all_data'], passwordSecret };
}

/** The fields of a new Cluster's spec. Existing data may have the role with an earlier password. */
export function toLoginFields(
  resourceName: string,
  { readOnlyLogin, restoredFrom }: DatabaseSpec,
  isRecreated: boolean,
): { readonly managed?: object } {
  const hasData = restoredFrom !== null || isRecreated;
  if (!readOnlyLogin && !hasData) return {};
  return { managed: { roles: [toRole(resourceName, readOnlyLogin)] } };
}

/** Whether the Cluster lists the role with exactly the rights that Windlass gives it. */
function hasRole(resource: ClusterObject, isOn: boolean): boolean {
  const found = listRoles(resource).find(isReader);
  const wanted = toRole(resource.metadata.name ?? '', isOn);
  return Object.entries(roleDefaults).every(
    ([name, usual]) =>
      canonicalJson(field(found, name) ?? usual) === canonicalJson(field(wanted, name) ?? usual),
  );
}

export function hasReadOnlyLogin(resource: ClusterObject): boolean {
  return hasRole(resource, true);
}

/** Why the Cluster can't be adopted: `set-access` would overwrite the role. Null if it can. */
export function findRoleProblem(resource: ClusterObject): string | null {
  const isOurs = hasRole(resource, true) || hasRole(resource, false);
  if (isOurs || !listRoles(resource).some(isReader)) return null;
  return `has its own role ${roleName} (spec.managed.roles). Windlass needs that name for the read-only login`;
}

function findProblem({ version }: DatabaseSpec, resource: ClusterObject | null): string | null {
  const running = asString(field(resource?.status, 'pgDataImageInfo', 'majorVersion'));
  const problem = checkLoginVersion(running || version);
  return problem === null ? null : `The field readOnlyLogin ${problem}.`;
}

function readPasswordSource({ annotations }: ClusterObject['metadata']): string | null {
  return annotations?.[sourceName] ?? null;
}

/** A login that is turned on again never gets its old password back. */
function needsPassword(
  { type, spec, acceptedAt }: ChangeInput,
  secret: LiveState['secret'],
): boolean {
  const source = secret && readPasswordSource(secret);
  if (source === null) return true;
  const replaces = type === OperationType.RotateReadOnlyCredentials || !spec.readOnlyLogin;
  return replaces && source !== acceptedAt.toISOString();
}

function isSecretWritten(
  input: ChangeInput,
  { resource, secret }: Pick<LiveState, 'resource' | 'secret'>,
): boolean {
  const isOwned =
    secret?.ownerReferences?.some(({ uid }) => uid === resource.metadata.uid) ?? false;
  const isLabelled = secret?.labels?.['cnpg.io/cluster'] === resource.metadata.name;
  return isOwned && isLabelled && !needsPassword(input, secret);
}

function managesRole(input: ChangeInput, resource: ClusterObject): boolean {
  if (isLoginChange(input.type)) return true;
  return isCreation(input.type) && (isWanted(input) || listRoles(resource).some(isReader));
}

function planRole(input: ChangeInput, resource: ClusterObject): MergePatch | null {
  if (!managesRole(input, resource)) return null;
  const annotations = { [recheckName]: input.now.toISOString() };
  if (hasRole(resource, isWanted(input))) return { metadata: { annotations } };
  const { name = '' } = resource.metadata;
  const others = listRoles(resource).filter((role) => !isReader(role));
  // A merge patch replaces the whole list.
  return {
    metadata: { annotations },
    spec: { managed: { roles: [...others, toRole(name, isWanted(input))] } },
  };
}

/** `reached` if the operation has nothing to do with the login. */
export function readLoginProgress(input: ChangeInput, live: LiveState): ChangeProgress {
  const { resource, secret } = live;
  if (!managesRole(input, resource)) return 'reached';
  const isOn = isWanted(input);
  // Without a login, there is nothing to rotate. The worker's check before the write reports that.
  if (!isOn && input.type === OperationType.RotateReadOnlyCredentials) return 'unwritten';
  if (!hasRole(resource, isOn) || (isOn && !isSecretWritten(input, live))) return 'unwritten';
  // If the operator chooses the version, it is only known now.
  const rejection = isOn ? findProblem(input.spec, resource) : null;
  if (rejection !== null) return { rejection };
  // No pod could apply the role.
  if (input.change.halted ?? input.spec.halted) return 'reached';
  return readRoleProgress(resource, isOn ? secret?.resourceVersion : undefined, input.now);
}

/** @param secretVersion of the password that the role must have; undefined: no password */
function readRoleProgress(
  { metadata, status }: ClusterObject,
  secretVersion: string | undefined,
  now: Date,
): ChangeProgress {
  const roles = field(status, 'managedRolesStatus');
  const isIn = (state: string) => listField(roles, 'byStatus', state).includes(roleName);
  const hasPassword = field(roles, 'passwordStatus', roleName, 'resourceVersion') === secretVersion;
  if (hasPassword && isIn('reconciled')) return 'reached';
  const waitedMs = now.getTime() - Date.parse(metadata.annotations?.[recheckName] ?? '');
  const wasJustRequested = waitedMs < recheckIntervalMs;
  return isIn('pending-reconciliation') && !wasJustRequested ? 'next-write-due' : 'written';
}
