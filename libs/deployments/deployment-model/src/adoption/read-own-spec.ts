/** Rebuilds the spec of a deployment that Windlass created, but no longer has a record of. */

import { isObject } from '@windlass/base';
import type { Deployment } from '@windlass/kube-types';
import { type ClusterState, createdFor } from '../changes/index.ts';
import { type Fields, toFields, toItems } from '../pod/fields.ts';
import { annotationNames, type DeploymentSpec } from '../spec/index.ts';
import { readSpec } from './read-spec.ts';

/** Like `readSpec`, but also reads the dependent objects, `paused` and `restartedAt`. */
export function readOwnSpec(
  live: Deployment,
  container: string,
  dependents: ClusterState['dependents'],
): DeploymentSpec {
  const readSpecs = (kind: keyof typeof dependents) =>
    (dependents[kind] ?? [])
      .filter((object) => createdFor(live, object) !== null)
      .map((object) => toFields(toFields(object)['spec']));
  const [service] = readSpecs('Service');
  const [rule] = toItems(readSpecs('Ingress')[0]?.['rules']);
  const [autoscaler] = readSpecs('HorizontalPodAutoscaler');
  const { maxUnavailable } = readSpecs('PodDisruptionBudget')[0] ?? {};
  const restartedAt = live.spec?.template?.metadata?.annotations?.[annotationNames.restartedAt];
  const spec = {
    ...readSpec(live, container),
    ...(live.spec?.['paused'] === true && { paused: true }),
    ...(restartedAt !== undefined && { restartedAt }),
    ...(service && { service: readService(service) }),
    ...(service && typeof rule?.['host'] === 'string' && { ingress: readRule(rule) }),
    ...(autoscaler && readAutoscaler(autoscaler)),
    ...(maxUnavailable !== undefined && { disruptionBudget: { maxUnavailable } }),
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Kubernetes has validated these fields
  return spec as DeploymentSpec;
}

/** Omits fields that have the Kubernetes default. */
function readService({ type, ports }: Fields): object {
  return {
    ...(type !== 'ClusterIP' && { type }),
    ports: toItems(ports).map(({ name, port, targetPort, protocol }) => ({
      ...(name !== undefined && { name }),
      port,
      ...(targetPort !== port && { targetPort }),
      ...(protocol !== 'TCP' && { protocol }),
    })),
  };
}

function readAutoscaler({ minReplicas: min, maxReplicas: max, metrics }: Fields): object {
  const resources = toItems(metrics).map(({ resource }) => toFields(resource));
  const { target } = resources.find(({ name }) => name === 'cpu') ?? {};
  const cpu = toFields(target)['averageUtilization'];
  return cpu === undefined ? {} : { autoscale: { min, max, cpu } };
}

function readRule({ host, http }: Fields): object {
  const [{ path = '/' } = {}] = isObject(http) ? toItems(http['paths']) : [];
  return { host, ...(path !== '/' && { path }) };
}
