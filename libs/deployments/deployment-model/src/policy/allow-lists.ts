/** Labels and annotations that other controllers read, and Services that are reachable from outside. */

import { descriptiveNames } from '../pod/user-names.ts';
import { listMetadata } from '../spec/checks/metadata.ts';
import type { DeploymentSpec } from '../spec/index.ts';
import type { SafetyPolicy, Violation } from './policy.ts';
import { matchesAny } from './wildcard.ts';

type Present = readonly Partial<DeploymentSpec>[];

/** Labels and annotations that have a domain prefix, but grant no privileges. */
const harmlessMetadata = [
  'prometheus.io/*',
  'app.kubernetes.io/*',
  'helm.sh/chart',
  'reloader.stakater.com/auto',
  'reloader.stakater.com/last-reloaded-from',
  // The identity is that of the service account, which the policy checks.
  'azure.workload.identity/use',
  'tags.datadoghq.com/*',
  'resource.opentelemetry.io/*',
  ...descriptiveNames,
];

/**
 * Harmless as "true" or "false". Another value can name an Instrumentation in any namespace, with
 * its credentials. Go is missing, because its agent is a privileged container.
 */
const instrumentationSwitch =
  /^instrumentation\.opentelemetry\.io\/inject-(?:java|nodejs|python|dotnet|sdk)$/;

/** A label without a domain that gives pods an identity (Azure AD Pod Identity). */
const identityLabel = 'aadpodidbinding';

/** Entries that a deployment already has stay allowed, as long as their values don't change. */
export function checkMetadata(
  spec: DeploymentSpec,
  present: Present,
  { metadataAllowed }: SafetyPolicy,
): readonly Violation[] {
  const kept = present.flatMap(listMetadata);
  return listMetadata(spec)
    .filter(
      ({ name, value }) => canGrantPrivileges(name, value) && !matchesAny(metadataAllowed, name),
    )
    .filter(
      ({ field, value }) => !kept.some((each) => each.field === field && each.value === value),
    )
    .map(({ field, name }) => ({
      rule: 'Metadata Allow-List',
      field,
      message: explainMetadata(name),
    }));
}

function explainMetadata(name: string): string {
  return instrumentationSwitch.test(name)
    ? `must be "true" or "false", or be in METADATA_ALLOW_LIST, because other values can select another team's settings`
    : 'must be in METADATA_ALLOW_LIST, because it can grant privileges to the pods';
}

/** A prefix without a dot, as in checksum/config, isn't a domain. */
export function canGrantPrivileges(name: string, value: string): boolean {
  if (instrumentationSwitch.test(name)) return value !== 'true' && value !== 'false';
  const hasDomain = name.slice(0, name.lastIndexOf('/') + 1).includes('.');
  return name === identityLabel || (hasDomain && !matchesAny(harmlessMetadata, name));
}

export function checkServiceType(
  { service }: DeploymentSpec,
  present: Present,
  { serviceTypesAllowed }: SafetyPolicy,
): readonly Violation[] {
  const type = service?.type ?? 'ClusterIP';
  const kept = present.map((each) => each.service?.type);
  if (['ClusterIP', ...serviceTypesAllowed, ...kept].includes(type)) return [];
  const message = `must be ClusterIP, or a type that SERVICE_TYPES lists, not ${type}`;
  return [{ rule: 'Service Types', field: 'service.type', message }];
}

/** The default of INGRESS_ANNOTATION_ALLOW_LIST. A site is no less protected without these. */
export const defaultIngressAnnotations = [
  'nginx.ingress.kubernetes.io/proxy-body-size',
  'nginx.ingress.kubernetes.io/proxy-*-timeout',
  'nginx.org/client-max-body-size',
  'nginx.org/proxy-*-timeout',
];

/** A snippet can read the secrets of the ingress controller, so only its exact name allows it. */
export function checkIngressAnnotations(
  { ingress }: DeploymentSpec,
  present: Present,
  { ingressAnnotationsAllowed: allowed }: SafetyPolicy,
): readonly Violation[] {
  const isAllowed = (name: string) =>
    /snippet|^windlass\.dev\//i.test(name) ? allowed.includes(name) : matchesAny(allowed, name);
  const message = `must be in INGRESS_ANNOTATION_ALLOW_LIST, which has ${allowed.join(', ') || 'no entries'}`;
  return Object.entries(ingress?.annotations ?? {})
    .filter(
      ([name, value]) =>
        !isAllowed(name) && !present.some((each) => each.ingress?.annotations?.[name] === value),
    )
    .map(([name]) => ({
      rule: 'Ingress Annotations',
      field: `ingress.annotations[${JSON.stringify(name)}]`,
      message,
    }));
}
