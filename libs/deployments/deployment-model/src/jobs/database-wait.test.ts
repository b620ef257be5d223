import type { Job, Pod } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { findDrift } from '../changes/drift.ts';
import { identity, live, plan, spec } from '../changes/testing/plan.ts';
import { planReleaseCommand } from '../release/index.ts';
import { type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { planDatabaseWait, readJobResult, toJobSpec } from './index.ts';

const name = 'windlass-wait-for-databases';
const env = [
  {
    name: 'URL',
    database: { name: 'orders', key: 'url' },
    secretKeyRef: { name: 'orders-x-url', key: 'url' },
  },
  { name: 'HOST', database: { name: 'orders', key: 'host' }, value: 'orders-x-rw.shop.svc' },
  { name: 'PORT', database: { name: 'cache.lab', key: 'port' }, value: '6379' },
  { name: 'CACHE', database: { name: 'cache.lab', key: 'host' }, value: 'cache-y.lab.svc' },
  { name: 'KEY', secretKeyRef: { name: 'shop-keys', key: 'a' } },
] as const;

it('waits once for each database, whichever keys the variables use', () => {
  expect(planDatabaseWait({ env }, 'shop', 'bash:5')?.targets).toEqual([
    expect.stringMatching(/^orders orders-x-rw\.shop\.svc\/5432 /),
    expect.stringMatching(/^cache .* cache-y\.lab\.svc\/6379$/),
  ]);
  expect(planDatabaseWait({ env: env.slice(-1) }, 'shop', 'bash:5')).toBeUndefined();
  expect(planDatabaseWait({ env }, 'shop', 'none')).toBeUndefined();
});

it.each([
  [600, '30'],
  [10, '5'],
])('waits first, with no further resources, and leaves time of %d s', (timeoutSeconds, seconds) => {
  const limits = { resources: { limits: { memory: '16Mi' } }, securityContext: { runAsUser: 7 } };
  const pod = { initContainers: [{ name: 'prepare' }], containers: [{ name: 'web', ...limits }] };
  const wait = { image: 'bash:5', targets: ['orders a/1'] };
  const options = { main: 'web', requestId: 'r', type: 'run', selector: undefined } as const;
  const declared = pod;
  const { template } = toJobSpec({ spec: pod }, { ...options, declared, wait, timeoutSeconds });
  const [first, second] = template.spec?.initContainers ?? [];
  expect([first, second]).toMatchObject([
    { name, image: 'bash:5', ...limits },
    { name: 'prepare' },
  ]);
  expect(first?.command?.slice(-2)).toEqual([seconds, 'orders a/1']);
});

it('is part of releases and CronJobs, where another image is no drift', () => {
  const command = ['migrate'];
  const jobs = [{ name: 'nightly', schedule: '0 3 * * *', command }];
  const desired: DeploymentSpec = { ...spec, env, jobs, release: { command } };
  const settings = { ingressClass: null, certificateIssuer: null, databaseWaitImage: 'bash:5' };
  const deployment = live(toDeployment(desired, identity));
  const result = plan({ patch: { jobs }, spec: desired, settings }, { deployment });
  if (result.kind !== 'calls') throw new Error(result.message);
  const call = result.calls.find(({ kind }) => kind === 'CronJob');
  const cronJob = call?.verb === 'create' ? call.object : {};
  const applied = { identity, spec: desired, uid: 'u-1' };
  const change = { ...applied, operation: 'UPDATE', patch: null, applied: null, settings } as const;
  const release = planReleaseCommand(change, { deployment }, result.calls, 'release');
  for (const each of [cronJob, release]) expect(JSON.stringify(each)).toContain('"bash:5"');

  const ownerReferences = [{ kind: 'Deployment', uid: 'u-1', controller: true }];
  const dependents = { CronJob: [live(cronJob, { metadata: { ownerReferences } })] };
  const drift = findDrift(applied, { deployment, dependents });
  expect(drift.filter(({ kind }) => kind === 'CronJob')).toEqual([]);
});

it.each([
  [{ exitCode: 1 }, 'orders\n', /^exited with code 1, after .* to the database orders\. A Network/],
  [{ exitCode: 1 }, '', /^exited with code 1$/],
  [{ exitCode: 137, reason: 'OOMKilled' }, 'orders\n', /^exited with code 137 \(OOMKilled\)$/],
  [{ exitCode: 0 }, 'orders\n', /^null$/],
])('explains the exit %o after the message %j', (exit, message, expected) => {
  const metadata = { uid: 'job' };
  const job: Job = { metadata, spec: { template: { spec: { containers: [{ name: 'web' }] } } } };
  const status = { ready: false, restartCount: 0, image: '', imageID: '' };
  const pod: Pod = {
    metadata: { ownerReferences: [{ apiVersion: '', kind: '', name: '', ...metadata }] },
    status: {
      phase: 'Failed',
      initContainerStatuses: [{ ...status, name, state: { terminated: { exitCode: 0, message } } }],
      containerStatuses: [{ ...status, name: 'web', state: { terminated: exit } }],
    },
  };
  expect(String(readJobResult(job, [pod], 0).message)).toMatch(expected);
});
