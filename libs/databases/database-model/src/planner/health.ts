/**
 * Corrects the health that a database's resource shows. An operator's status may be out of date:
 * for example, if the operator ran on a lost node itself.
 */
import { namespaceDeletedReason } from '@windlass/kube-model';
import { pods } from '../cluster/kinds.ts';
import type { Cluster } from '../cluster/snapshot.ts';
import {
  checkInstances,
  checkStandbys,
  expectsPods,
  explainUnscheduled,
  getDriver,
  shouldBeRunning,
} from '../drivers/index.ts';
import type { CheckInput } from '../operations/steps/context.ts';
import type { DatabaseUpdate, Plan } from './plan.ts';

export function correctHealth(input: CheckInput, cluster: Cluster, plan: Plan): Plan {
  if (plan.update === null) return plan;
  const explained = explainAbsence(input, cluster, plan.update);
  return { ...plan, update: addInstances(input, cluster, explained) };
}

/** A database can't be recreated if it is missing because its namespace was deleted. */
function explainAbsence(
  { database }: CheckInput,
  cluster: Cluster,
  update: DatabaseUpdate,
): DatabaseUpdate {
  const { reading, status } = update;
  if (status !== 'present' || reading?.health !== 'missing') return update;
  if (!cluster.isNamespaceDeleted()) return update;
  const message = `The namespace ${database.namespace} was deleted.`;
  return { ...update, reading: { ...reading, reason: namespaceDeletedReason, message } };
}

function addInstances(
  { database, now }: CheckInput,
  cluster: Cluster,
  update: DatabaseUpdate,
): DatabaseUpdate {
  const { reading, operator } = update;
  if (reading === null || operator === null || !shouldBeRunning(reading.health)) return update;
  const driver = getDriver(database.engine, operator);
  const { selector, nameLabel } = driver.instances;
  const instances = cluster.list(pods, `${selector},${nameLabel}=${database.resourceName}`);
  if (instances.length === 0 && !expectsPods(operator, database.healthReason)) return update;
  const checked = checkInstances(reading, instances, now.getTime());
  // An instance that has no pod yet may be waiting for the Job that fills its volume.
  const mayHaveJobs =
    checked.health !== 'healthy' && instances.length < (reading.spec?.replicas ?? 0);
  const allPods = mayHaveJobs
    ? cluster.list(pods, driver.adoption.toSelector(database.resourceName))
    : instances;
  const state = explainUnscheduled(checked, allPods);
  const corrected = reading.spec ? checkStandbys(state, reading.spec, instances) : state;
  return { ...update, reading: { ...reading, ...corrected } };
}
