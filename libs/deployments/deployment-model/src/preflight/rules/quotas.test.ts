import type { PodSpec, ResourceQuota } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { identity } from '../../changes/testing/plan.ts';
import { toDeployment } from '../../spec/index.ts';
import { type Fields, formatVerdict, judge, type Situation } from '../testing/judge.ts';
import { checkRunQuota } from './quotas.ts';

type Case = [name: string, verdict: string, before: Fields, after: Fields, situation: Situation];

const refused = 'refused-by-kubernetes';
const recreate = { strategy: { type: 'Recreate' } } as const;
const rolling = (limits: object) => ({ strategy: { type: 'RollingUpdate' as const, ...limits } });
const memory = (amount: string) => ({ resources: { requests: { memory: amount } } });
const [small, medium, huge] = [memory('256Mi'), memory('600Mi'), memory('4Gi')];
const helper = (fields: object) => ({ name: 'helper', image: 'helper:1', ...fields });
const job = (fields: object) => ({
  jobs: [{ name: 'report', schedule: '0 3 * * *', args: ['report'], ...fields }],
});
const claims = (...sizes: string[]) => ({
  volumeClaims: sizes.map((size, index) => ({ name: `c${index}`, size })),
  volumes: sizes.map((_size, index) => ({
    name: `c${index}`,
    mountPath: `/c${index}`,
    persistentVolumeClaim: { claimName: `c${index}` },
  })),
  ...recreate,
});

function toQuota(resource: string, used: string, limit: string): ResourceQuota {
  const [spec, status] = [{ hard: { [resource]: limit } }, { used: { [resource]: used } }];
  return { metadata: { name: 'team' }, spec, status };
}

function toPodSpec(fields: Fields): PodSpec {
  const { spec } = toDeployment({ image: 'shop:1', replicas: 1, ...fields }, identity);
  return spec?.template.spec ?? { containers: [] };
}

/** A quota of 1Gi. @param pods the deployment's own, which are part of `used` */
function using(used: string, ...pods: Fields[]): Situation {
  return {
    quotas: [toQuota('requests.memory', used, '1Gi')],
    pods: pods.map((fields) => ({ metadata: {}, spec: toPodSpec(fields) })),
  };
}

const alone = using('256Mi', small);
const crowded = using('1Gi', small);
const limiting = (resource: string, used: string, limit: string): Situation => ({
  ...alone,
  quotas: [toQuota(resource, used, limit)],
});
const storage = limiting('requests.storage', '2Gi', '10Gi');
const scoped = { metadata: {}, spec: { hard: { memory: '1Gi' }, scopes: ['Terminating'] } };
const scaling = (replicas: number, situation: Situation) => ({ ...situation, patch: { replicas } });
const stopping = {
  metadata: { deletionTimestamp: '2030-01-01T00:00:00Z' },
  spec: toPodSpec(medium),
};
const served = (type: 'ClusterIP' | 'NodePort' | 'LoadBalancer'): Fields => ({
  service: { type, ports: [{ name: 'http', port: 80 }] },
});
const unfinished = { edits: { Deployment: { status: { updatedReplicas: 0 } } } };

// biome-ignore format: one case on each line
const cases: Case[] = [
  ['there is room', 'ok', small, small, alone],
  ['the quotas are unknown', 'ok', small, huge, {}],
  ['the quota has a scope', 'ok', small, huge, { quotas: [scoped] }],
  ['the pod is too large', `${refused} resources`, small, huge, alone],
  ['a risk is accepted for it', `${refused} resources`, small, huge, { ...alone, acceptedRisk: 'all' }],
  ['the request defaults to the limit', `${refused} resources`, small, { resources: { limits: { memory: '2Gi' } } }, alone],
  ['only the limit is large', 'ok', small, { resources: { ...small.resources, limits: { memory: '2Gi' } } }, alone],
  ['the quota counts limits', `${refused} resources`, small, { resources: { limits: { cpu: '3' } } }, limiting('limits.cpu', '0', '2')],
  ['the quota has the short name', `${refused} resources`, small, huge, limiting('memory', '256Mi', '1Gi')],
  ['a sidecar adds too much', `${refused} resources`, small, { ...medium, containers: [helper(medium)] }, alone],
  ['an init container is too large', `${refused} resources`, small, { ...small, initContainers: [helper(huge)] }, alone],
  ['an init container runs alone', 'ok', small, { ...medium, initContainers: [helper(medium)] }, alone],
  ['it scales too far', `${refused} replicas`, small, {}, scaling(5, alone)],
  ['it scales to the limit', 'ok', small, {}, scaling(4, alone)],
  ['the quota counts pods', `${refused} replicas`, small, {}, scaling(3, limiting('pods', '1', '2'))],
  ["the autoscaler's minimum is too high", `${refused} replicas`, small, { ...small, autoscale: { min: 5, max: 9, cpu: 70 } }, alone],
  ["only the autoscaler's maximum is too high", 'ok', small, { ...small, autoscale: { min: 2, max: 9, cpu: 70 } }, alone],
  ['it is stopped', 'ok', small, { ...huge, replicas: 0 }, alone],

  ['Recreate stops the only pod', 'outage resources', small, { ...huge, ...recreate }, alone],
  ['that outage is accepted', 'warning resources', small, { ...huge, ...recreate }, { ...alone, acceptedRisk: 'outage' }],
  ['maxUnavailable stops the only pod', 'outage resources', small, { ...huge, ...rolling({ maxUnavailable: 1 }) }, alone],
  ['others have the room for Recreate', 'outage resources', small, { ...medium, ...recreate }, crowded],
  ['their pod is already stopping', 'ok', small, { ...medium, ...recreate }, { ...crowded, namespacePods: [stopping] }],
  ['Recreate frees enough', 'ok', small, { ...memory('1Gi'), ...recreate }, alone],
  ['Recreate frees what admission has added', 'ok', {}, { ...memory('1Gi'), ...recreate }, alone],
  ['Recreate starts only some pods', `${refused} replicas`, small, { ...medium, ...recreate, replicas: 2 }, alone],

  ['others have the room for the pod', 'warning resources', small, medium, crowded],
  ['others have the room for more replicas', 'warning replicas', small, {}, scaling(2, crowded)],
  ['the extra pod has no room', 'warning strategy', medium, medium, using('600Mi', medium)],
  ['more of the old pods take its room', 'warning strategy', memory('512Mi'), { ...small, replicas: 3 }, using('512Mi', memory('512Mi'))],
  ['the rollout needs no extra pod', 'ok', medium, { ...medium, ...rolling({ maxSurge: 0, maxUnavailable: 1 }) }, using('600Mi', medium)],
  ['it corrects a pod that never started', 'ok', huge, small, { ...alone, ...unfinished }],

  ['a rollback is too large', 'warning resources', small, { ...huge, ...recreate }, { ...alone, rollback: 'healthy then' }],
  ['a rollback returns to the running pod', 'ok', huge, medium, { ...using('600Mi', medium), ...unfinished, rollback: 'healthy then' }],
  ['it scales down, but not enough', 'ok', { ...small, replicas: 9 }, {}, scaling(8, crowded)],
  ['it scales a stuck rollout down', 'warning resources', { ...huge, ...rolling({ maxUnavailable: 1 }), replicas: 3 }, {}, scaling(1, { ...alone, ...unfinished })],
  ['the quota was lowered', 'warning resources', huge, huge, using('4Gi', huge)],
  ['the quota was lowered, and Recreate stops the pod', 'outage resources', huge, { ...huge, ...recreate }, using('4Gi', huge)],

  ['the release is too large', `${refused} release`, small, { ...small, release: { args: ['migrate'], ...huge } }, alone],
  ['the release has no room now', 'warning release', small, { ...small, ...recreate, release: { args: ['migrate'] } }, crowded],
  ['the release has room', 'ok', small, { ...small, release: { args: ['migrate'] } }, alone],
  ['a cron job is too large', 'warning CronJob/web-report-3fdc0da9', small, { ...small, ...job(huge) }, alone],
  ['that cron job is suspended', 'ok', small, { ...small, ...job({ ...huge, suspend: true }) }, alone],
  ['a cron job has room', 'ok', small, { ...small, ...job(medium) }, alone],

  ['the claims fit together', 'ok', {}, claims('4Gi', '4Gi'), storage],
  ['each claim only fits alone', `${refused} volumeClaims`, {}, claims('5Gi', '5Gi'), storage],
  ['a claim grows within the quota', 'ok', claims('2Gi'), claims('10Gi'), storage],
  ['the default class has a quota', `${refused} volumeClaims`, {}, claims('1Gi', '1Gi'), limiting('standard.storageclass.storage.k8s.io/persistentvolumeclaims', '0', '1')],

  ['the Service has no room', `${refused} service`, {}, served('ClusterIP'), limiting('services', '1', '1')],
  ['it becomes a load balancer', `${refused} service`, served('ClusterIP'), served('LoadBalancer'), limiting('services.loadbalancers', '1', '1')],
  ['it needs a node port', `${refused} service`, served('ClusterIP'), served('NodePort'), limiting('services.nodeports', '0', '0')],
  ['it has been counted', 'ok', served('NodePort'), served('LoadBalancer'), limiting('services.nodeports', '1', '1')],
];

it.each(cases)('if %s: %s', (_name, verdict, before, after, situation) => {
  expect(formatVerdict(judge(before, after, situation))).toBe(verdict);
});

it('counts a native sidecar beside the later init containers and the main container', () => {
  const sidecar = helper({ ...medium, restartPolicy: 'Always' });
  const fits = (pod: PodSpec) => checkRunQuota(alone.quotas ?? [], pod) === null;
  expect(fits({ initContainers: [helper(medium), sidecar], containers: [] })).toBe(true);
  expect(fits({ initContainers: [sidecar, helper(medium)], containers: [] })).toBe(false);
  expect(fits({ initContainers: [sidecar], containers: [helper(medium)] })).toBe(false);
});

it('returns what a change adds to the usage, or frees', () => {
  const gibibyte = 2n ** 30n * 10n ** 9n;
  const [one, three] = [memory('1Gi'), { ...memory('1Gi'), ...claims('5Gi'), replicas: 3 }];
  expect(judge(one, three).quotaIncreases).toMatchObject({
    'requests.memory': 2n * gibibyte,
    'requests.storage': 5n * gibibyte,
  });
  expect(judge(three, one).quotaIncreases).toMatchObject({ 'requests.memory': -2n * gibibyte });
});

it('explains each finding', async () => {
  const lines = cases.flatMap(([_name, _verdict, before, after, situation]) => {
    const { refusals, warnings } = judge(before, after, situation);
    const shown = refusals.length > 0 ? refusals : warnings;
    return shown.map(({ field, message }) => `${field}: ${message}\n`);
  });
  await expect([...new Set(lines)].join('')).toMatchFileSnapshot('../testdata/quotas.txt');
});
