/**
 * Step 1: reduces a version of a deployment to what it really uses. Names are resolved, and defaults
 * are filled in, so two specs with the same effect give the rules the same facts.
 */
import { compareText } from '@windlass/base';
import { type CertificateFacts, listCertificateUses } from '../../certificates/index.ts';
import { listOtherContainers } from '../../pod/index.ts';
import { hasPodDefault } from '../../spec/pod-defaults.ts';
import type { Surroundings } from '../types.ts';
import { type Database, listDatabases } from './databases.ts';
import { type EarlyReference, listEarlyReferences } from './expansion.ts';
import { listMountLinks, listVariableLinks } from './links.ts';
import { type Ports, toPorts } from './ports.ts';
import { listUsedObjects, type UsedObject } from './references.ts';
import { listRoutes, type Route } from './routes.ts';
import { noServing, type Serving, toServing } from './serving.ts';
import { addClaimState, addDatabaseState, type StoreLink } from './stores.ts';
import type { Version } from './version.ts';
import { type Claim, listClaims, listVolumeRequests, type VolumeRequest } from './volumes.ts';

export type Usage = {
  readonly ports: Ports;
  readonly routes: readonly Route[];
  readonly serving: Serving;
  readonly certificates: readonly CertificateFacts[];
  readonly objects: readonly UsedObject[];
  readonly databases: readonly Database[];
  readonly claims: readonly Claim[];
  readonly volumeRequests: readonly VolumeRequest[];
  readonly mounts: readonly StoreLink[];
  readonly variables: readonly StoreLink[];
  readonly earlyReferences: readonly EarlyReference[];
  /** The fields with a pull policy that the pods don't get. */
  readonly ignoredPullPolicies: readonly string[];
  /** How many pods can exist at the same time, also during a rollout. */
  readonly podsAtOnce: 'none' | 'one' | 'several';
  readonly isPaused: boolean;
  /** The names of the cron jobs that aren't suspended. */
  readonly activeJobs: readonly string[];
};

export const noUsage: Usage = {
  ports: { declared: [], known: [], describesMainContainer: false, targets: [], served: [] },
  routes: [],
  serving: noServing,
  certificates: [],
  objects: [],
  databases: [],
  claims: [],
  volumeRequests: [],
  mounts: [],
  variables: [],
  earlyReferences: [],
  ignoredPullPolicies: [],
  podsAtOnce: 'none',
  isPaused: false,
  activeJobs: [],
};

export function toUsage(version: Version, surroundings: Surroundings): Usage {
  const databases = listDatabases(version, surroundings);
  const claims = listClaims(version, surroundings);
  return {
    ports: toPorts(version),
    routes: listRoutes(version),
    serving: toServing(version, surroundings),
    certificates: listCertificates(version, surroundings),
    objects: listUsedObjects(version, databases, surroundings),
    databases,
    claims,
    volumeRequests: listVolumeRequests(version, claims, surroundings),
    mounts: listMountLinks(version).map((link) => addClaimState(link, claims, surroundings)),
    variables: listVariableLinks(version).map((link) =>
      addDatabaseState(link, databases, surroundings),
    ),
    earlyReferences: listEarlyReferences(version.deployment, surroundings.objects),
    ignoredPullPolicies: listIgnoredPullPolicies(version),
    podsAtOnce: countPodsAtOnce(version),
    isPaused: version.deployment.spec?.paused === true,
    activeJobs: listActiveJobs(version),
  };
}

function listCertificates(
  { spec, ingress }: Version,
  { objects, issuances, nowMs }: Surroundings,
): CertificateFacts[] {
  if (spec.ingress === undefined || ingress === null) return [];
  return listCertificateUses(ingress, nowMs).map((use) => ({
    ...use,
    secret: objects?.get(`Secret/${use.secretName}`),
    issuance: issuances?.get(use.secretName),
  }));
}

function listIgnoredPullPolicies({ spec, deployment }: Version): string[] {
  if (!hasPodDefault(deployment.spec?.template ?? {}, 'imagePullPolicy')) return [];
  const policies = [
    ['imagePullPolicy', spec.imagePullPolicy],
    ...listOtherContainers(spec).map(
      ({ container, field }) => [`${field}.imagePullPolicy`, container.imagePullPolicy] as const,
    ),
    ...(spec.volumes ?? []).map(
      ({ image }, index) => [`volumes[${index}].image.pullPolicy`, image?.pullPolicy] as const,
    ),
  ] as const;
  return policies.flatMap(([field, policy = 'Always']) => (policy === 'Always' ? [] : field));
}

function countPodsAtOnce({ deployment }: Version): Usage['podsAtOnce'] {
  const { replicas = 1, strategy } = deployment.spec ?? {};
  if (replicas === 0) return 'none';
  return replicas === 1 && strategy?.type === 'Recreate' ? 'one' : 'several';
}

function listActiveJobs({ spec: { jobs = [] } }: Version): string[] {
  const active = jobs.filter(({ suspend }) => !suspend);
  return active.map(({ name }) => name).toSorted(compareText);
}
