/**
 * What an admin has chosen for the new databases of a namespace: their account, and where they run.
 * Only a creation reads this, so a change restarts no database. See ADR 0116.
 */
import { fail, isObject, ok, type Result } from '@windlass/base';
import { databaseAccountName, labelNames } from '@windlass/kube-model';
import { serviceAccounts } from '../../cluster/kinds.ts';
import type { Cluster } from '../../cluster/snapshot.ts';
import { parseJson } from '../../drivers/fields.ts';
import { defaultsAnnotation, type Manifest } from '../../spec/index.ts';
import type { Problem } from '../operation-codes.ts';
import type { OperationContext } from './context.ts';

export function checkDefaults(context: OperationContext): Problem | null {
  if (context.resource !== null) return null;
  const defaults = readDefaults(context);
  return defaults.ok ? null : defaults.error;
}

/** Fields of the resource's spec. Kubernetes validates their values. */
export function readDefaults(context: OperationContext): Result<Manifest['spec'], Problem> {
  const { cluster, database, driver } = context;
  if (driver.namespaceFields.length === 0) return ok({});
  const defaults = readAnnotation(cluster, driver.namespaceFields);
  if (defaults.ok) return defaults;
  const reason = `The annotation ${defaultsAnnotation} of the namespace ${database.namespace} ${defaults.error}. Ask an admin to correct it.`;
  return fail({ code: 'precondition-failed', reason });
}

/** The error continues the annotation's name. */
function readAnnotation(
  cluster: Cluster,
  fields: readonly string[],
): Result<Manifest['spec'], string> {
  const { annotations = {}, labels = {} } = cluster.getNamespace()?.metadata ?? {};
  const defaults = parseJson(annotations[defaultsAnnotation] ?? '{}');
  if (!isObject(defaults)) return fail('is not a JSON object');
  const other = Object.keys(defaults).find((name) => !fields.includes(name));
  if (other !== undefined) return fail(`has the unknown field ${other}`);

  const account = defaults['serviceAccountName'];
  if (account === undefined) return ok(defaults);
  // Only this account is kept from the team's own pods.
  if (account !== databaseAccountName)
    return fail(`names another account than ${databaseAccountName}`);
  // Databases that share an account can read each other's passwords.
  const hasTeam = (labels[labelNames.team] ?? '') !== '';
  if (!hasTeam) return fail("names an account, which is only allowed in a team's namespace");
  const exists = cluster.get(serviceAccounts, account) !== null;
  return exists ? ok(defaults) : fail(`names the account ${account}, which does not exist`);
}
