/** The Secret and the role of the read-only login. The driver's `LoginDriver` decides what they contain. */

import { required } from '@windlass/base';
import { secrets } from '../../cluster/kinds.ts';
import { type ClusterWrite, toMergePatch } from '../../cluster/writes.ts';
import type { ChangeInput } from '../../drivers/driver.ts';
import type { ClusterObject } from '../../spec/index.ts';
import type { Problem } from '../operation-codes.ts';
import { failIfDenied, toProblem } from './checks.ts';
import { getSelectors, type OperationContext, toChangeInput } from './context.ts';

function isOn({ operation, spec }: OperationContext): boolean {
  return operation.change.readOnlyLogin ?? spec.readOnlyLogin;
}

function getLogin({ database, driver }: OperationContext) {
  const login = required(driver.readOnlyLogin, 'a driver for the read-only login');
  return { login, secretName: login.getSecrets(database.resourceName).secret.name };
}

export function checkLogin(context: OperationContext): Problem | null {
  if (!isOn(context)) return null;
  const { login, secretName } = getLogin(context);
  const reason = failIfDenied(() => {
    const found = context.cluster.get(secrets, secretName);
    // An adopted resource has no random suffix, so the name may be in use.
    if (found !== null && login.readPasswordSource(found.metadata) === null)
      return `The read-only login needs the name ${secretName} for its Secret, but another Secret has it. Rename or delete that one with kubectl.`;
    return login.findProblem(context.spec, context.resource);
  });
  return toProblem('precondition-failed', reason);
}

/** The Secret comes first, so that the operator finds it when it sees the role. */
export function planLogin(context: OperationContext): readonly ClusterWrite[] {
  const secretWrites = isOn(context) ? planSecret(context) : [];
  return [...secretWrites, ...planRole(context, toChangeInput(context))];
}

/** The role is enough, because the Secret is only deleted when a `set-access` is done. */
export function undoLogin(context: OperationContext): readonly ClusterWrite[] {
  return planRole(context, { ...toChangeInput(context), change: {} });
}

function planSecret(context: OperationContext): readonly ClusterWrite[] {
  const { cluster, database, driver, newPassword: password } = context;
  const { login, secretName } = getLogin(context);
  const found = cluster.get(secrets, secretName);
  const resource = required(context.resource, 'the resource');
  const live = { resource, secret: found?.metadata ?? null };
  const address = driver.connection(database);
  const manifest = login.planSecret(toChangeInput(context), live, { password, address });
  if (manifest === null) return [];
  if (found === null) return [{ verb: 'create', kind: secrets, manifest }];
  return [toMergePatch(secrets, found, manifest)];
}

function planRole(context: OperationContext, input: ChangeInput): readonly ClusterWrite[] {
  const { driver } = context;
  const resource = required(context.resource, 'the resource');
  const patch = driver.readOnlyLogin?.planRole(input, resource) ?? null;
  return patch === null ? [] : [toMergePatch(driver.resource, resource, patch)];
}

/** Has the Secret's name if the operation has replaced its password. A repair can do that too. */
export function listRotatedLogin(context: OperationContext): readonly string[] {
  if (!isOn(context)) return [];
  const { login, secretName } = getLogin(context);
  const found = findLoginSecret(context);
  const source = found === null ? null : login.readPasswordSource(found.metadata);
  return source === context.operation.createdAt.toISOString() ? [secretName] : [];
}

/** Null unless Windlass has written it. Uses a list, so that the login can be turned off without `rbac.secrets`. */
export function findLoginSecret(context: OperationContext): ClusterObject | null {
  if (context.driver.readOnlyLogin === null) return null;
  const { login, secretName } = getLogin(context);
  const all = context.cluster.listMetadata(secrets, getSelectors(context).data);
  const found = all.find(({ metadata }) => metadata.name === secretName);
  return found !== undefined && login.readPasswordSource(found.metadata) !== null ? found : null;
}
