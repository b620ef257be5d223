/** Rebuilds the spec of a deployment that Windlass created, but no longer has a record of. */

import { canonicalJson, isObject } from '@windlass/base';
import type { ConfigMap, Deployment, HttpRoute, Ingress } from '@windlass/kube-model';
import { type ClusterState, createdFor, readCronJobEntries } from '../changes/index.ts';
import { getOwnedFields } from '../changes/lost-fields.ts';
import { withoutAddedDefaults } from '../changes/plan-defaults.ts';
import { compact, type Fields, getMember, toFields, toItems, unlessEmpty } from '../pod/fields.ts';
import { findFilesName, listFilesMounts } from '../spec/files.ts';
import { findOwnRule, listPaths, toIngressShape } from '../spec/http-route.ts';
import { annotationNames, type DeploymentSpec } from '../spec/index.ts';
import { needsPreStop, withoutPreStop } from '../spec/pre-stop.ts';
import { issuerAnnotation } from '../spec/service-manifest.ts';
import { readSpec } from './read-spec.ts';

/**
 * Like `readSpec`, but also reads the dependent objects, `paused` and `restartedAt`.
 *
 * @param applied if it is known. It has the options of `ingress` that a route doesn't show
 */
export function readOwnSpec(
  live: Deployment,
  container: string,
  dependents: ClusterState['dependents'],
  applied?: DeploymentSpec,
): DeploymentSpec {
  const readSpecs = (kind: keyof typeof dependents) =>
    (dependents[kind] ?? [])
      .filter((object) => createdFor(live, object) !== null)
      .map((object) => toFields(toFields(object)['spec']));
  const [service] = readSpecs('Service');
  const ownIngress = dependents.Ingress?.find((object) => createdFor(live, object));
  const route = dependents.HTTPRoute?.find((object) => createdFor(live, object));
  const ingress: Ingress | undefined = ownIngress ?? (route && toOwnShape(route, applied));
  const { annotations, tlsSecret } = applied?.ingress ?? {};
  const options = ownIngress ? readIngressOptions(ownIngress) : compact({ annotations, tlsSecret });
  const [rule, ...rules] = toItems(ingress?.spec?.rules);
  const cronJobs = dependents.CronJob?.filter((object) => createdFor(live, object)) ?? [];
  const [autoscaler] = readSpecs('HorizontalPodAutoscaler');
  const { maxUnavailable, minAvailable } = readSpecs('PodDisruptionBudget')[0] ?? {};
  const disruptionBudget = unlessEmpty(compact({ maxUnavailable, minAvailable }));
  const restartedAt = live.spec?.template?.metadata?.annotations?.[annotationNames.restartedAt];
  const plain = withoutAddedDefaults(live, applied ?? {}, container);
  const spec = {
    ...(service ? readServingSpec : readSpec)(plain, container),
    ...readFiles(live, container, dependents.ConfigMap),
    ...(live.spec?.['paused'] === true && { paused: true }),
    ...readReleaseCommand(live),
    ...(restartedAt !== undefined && { restartedAt }),
    ...(service && { service: readService(service, ingress) }),
    ...(service &&
      typeof rule?.['host'] === 'string' && {
        ingress: { ...readRule(rule, rules), ...options },
      }),
    ...(cronJobs.length > 0 && { jobs: readCronJobEntries(cronJobs, live, container) }),
    ...(autoscaler && readAutoscaler(autoscaler)),
    ...(disruptionBudget && { disruptionBudget }),
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- Kubernetes has validated these fields
  return spec as DeploymentSpec;
}

/** Without the rules, matches and backends that an admin has added. */
function toOwnShape(route: HttpRoute, applied: DeploymentSpec | undefined): Ingress {
  const known = applied?.ingress?.path ?? '/';
  const rule = route.spec?.rules?.[findOwnRule(route, [known])] ?? {};
  const paths = listPaths(rule);
  const value = paths.includes(known) ? known : (paths[0] ?? known);
  const backendRefs = (rule.backendRefs ?? []).filter(({ name }) => name === route.metadata.name);
  const rules = [{ matches: [{ path: { value } }], backendRefs }];
  return toIngressShape({ ...route, spec: { ...route.spec, rules } });
}

/** For pods behind a Service. If they lack the default hook, the spec must not add it. */
function readServingSpec(live: Deployment, container: string): DeploymentSpec {
  const spec = readSpec(live, container);
  if (!live.spec || !needsPreStop({ ...spec, service: { ports: [] } })) return spec;
  const template = withoutPreStop(live.spec.template);
  return template
    ? readSpec({ ...live, spec: { ...live.spec, template } }, container)
    : { ...spec, preStopSleep: false };
}

/** Omits the annotations of others, and the certificates of cert-manager. */
function readIngressOptions({ metadata, spec }: Ingress): object {
  const owned = getOwnedFields({ metadata })?.['f:metadata']?.['f:annotations'] ?? {};
  const all = Object.entries(metadata.annotations ?? {});
  const ours = all.filter(
    ([name]) =>
      `f:${name}` in owned && name !== issuerAnnotation && !name.startsWith('windlass.dev/'),
  );
  const isOwn =
    spec?.tls?.length === 1 && !all.some(([name]) => name.startsWith('cert-manager.io/'));
  return compact({
    annotations: unlessEmpty(Object.fromEntries(ours)),
    tlsSecret: isOwn ? spec.tls?.[0]?.secretName : undefined,
  });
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
    return Array.isArray(toFields(release)['command'] ?? toFields(release)['args'])
      ? { release }
      : {};
  } catch {
    // Somebody has edited the annotation.
    return {};
  }
}

/** Omits fields that have the Kubernetes default. */
function readService({ type, ports }: Fields, ingress: Ingress | undefined): object {
  const ordered = withServedPortFirst(toItems(ports), ingress);
  return {
    ...(type !== 'ClusterIP' && { type }),
    ports: ordered.map(({ name, port, targetPort, protocol, appProtocol }) => ({
      ...(name !== undefined && { name }),
      port,
      ...(targetPort !== port && { targetPort }),
      ...(protocol !== 'TCP' && { protocol }),
      ...(appProtocol !== undefined && { appProtocol }),
    })),
  };
}

/** In a spec, the Ingress leads to the first port. But `kubectl patch` adds a port at the front. */
function withServedPortFirst(ports: readonly Fields[], ingress: Ingress | undefined): Fields[] {
  const backend = ingress?.spec?.rules?.[0]?.http?.paths[0]?.backend.service;
  const isServed = ({ port }: Fields) => port === backend?.port?.number;
  return [...ports.filter(isServed), ...ports.filter((port) => !isServed(port))];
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
