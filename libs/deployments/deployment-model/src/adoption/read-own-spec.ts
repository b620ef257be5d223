/** Rebuilds the spec of a deployment that Windlass created, but no longer has a record of. */

import { canonicalJson, isObject } from '@windlass/base';
import type { ConfigMap, Deployment } from '@windlass/kube-types';
import { type ClusterState, createdFor, readCronJobEntries } from '../changes/index.ts';
import { compact, type Fields, getMember, toFields, toItems } from '../pod/fields.ts';
import { findFilesName, listFilesMounts } from '../spec/files.ts';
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
  const [rule, ...rules] = toItems(readSpecs('Ingress')[0]?.['rules']);
  const cronJobs = dependents.CronJob?.filter((object) => createdFor(live, object)) ?? [];
  const [autoscaler] = readSpecs('HorizontalPodAutoscaler');
  const { maxUnavailable } = readSpecs('PodDisruptionBudget')[0] ?? {};
  const restartedAt = live.spec?.template?.metadata?.annotations?.[annotationNames.restartedAt];
  const spec = {
    ...readSpec(live, container),
    ...readFiles(live, container, dependents.ConfigMap),
    ...(live.spec?.['paused'] === true && { paused: true }),
    ...readReleaseCommand(live),
    ...(restartedAt !== undefined && { restartedAt }),
    ...(service && { service: readService(service) }),
    ...(service && typeof rule?.['host'] === 'string' && { ingress: readRule(rule, rules) }),
    ...(cronJobs.length > 0 && { jobs: readCronJobEntries(cronJobs, live) }),
    ...(autoscaler && readAutoscaler(autoscaler)),
    ...(maxUnavailable !== undefined && { disruptionBudget: { maxUnavailable } }),
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Kubernetes has validated these fields
  return spec as DeploymentSpec;
}

function readFiles({ spec }: Deployment, container: string, all: readonly ConfigMap[] = []) {
  const name = findFilesName(spec?.template);
  const { data = {} } = all.find(({ metadata }) => metadata.name === name) ?? {};
  const files = listFilesMounts(spec?.template, container)
    .map(({ mountPath, subPath = '' }) => ({ path: mountPath, content: getMember(data, subPath) }))
    .filter(({ content }) => content !== undefined);
  return compact({ files });
}

function readReleaseCommand({ metadata }: Deployment): object {
  try {
    const release: unknown = JSON.parse(metadata.annotations?.[annotationNames.release] ?? '{}');
    return Array.isArray(toFields(release)['command']) ? { release } : {};
  } catch {
    // Somebody has edited the annotation.
    return {};
  }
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

function readRule({ host, http }: Fields, others: readonly Fields[]): object {
  const [{ path = '/' } = {}] = isObject(http) ? toItems(http['paths']) : [];
  const aliases = others
    .filter((rule) => canonicalJson(rule['http']) === canonicalJson(http))
    .map((rule) => rule['host'])
    .filter((alias) => typeof alias === 'string' && alias !== host && !alias.startsWith('*'));
  return compact({ host, aliases, path: path === '/' ? undefined : path });
}
