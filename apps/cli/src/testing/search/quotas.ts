/**
 * Check 13 under a small ResourceQuota, for deployments and runs. Kubernetes is the judge: a change
 * without a warning must get all its pods, and only what can't fit may be rejected.
 */
import type { Deployment, Pod } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { recountQuota } from '../quota.ts';
import { soon, type World, windlass } from './checks.ts';
import { list, listAll, toPath } from './objects.ts';
import { remove } from './users.ts';
import { dryRun, expectAgreement, sendAnyway, toRequest } from './verdicts.ts';

export const limitMi = 1_024;
export const strategies = {
  surge: { type: 'RollingUpdate' },
  replace: { type: 'RollingUpdate', maxSurge: 0, maxUnavailable: 1 },
  recreate: { type: 'Recreate' },
};

/** The amounts are requests for memory. With 0, there is no release or no job. */
type Size = {
  readonly podMi: number;
  readonly replicas: number;
  readonly strategy: keyof typeof strategies;
  readonly releaseMi: number;
  readonly jobMi: number;
};
type QuotaStep = { readonly apply: Size } | { readonly scale: number } | { readonly run: true };
/** `otherMi` is the request of another deployment in the namespace. */
export type QuotaSequence = { readonly otherMi: number; readonly steps: readonly QuotaStep[] };

const small: Size = { podMi: 128, replicas: 1, strategy: 'surge', releaseMi: 0, jobMi: 0 };
const anyJobMi = fc.constantFrom(0, 0, 64, 512, 2_048);
const anyReplicas = fc.constantFrom(1, 1, 2, 3);
const anySize = fc.record({
  podMi: fc.constantFrom(128, 256, 384, 512, 768, 2_048),
  replicas: anyReplicas,
  strategy: fc.constantFrom('surge', 'replace', 'recreate'),
  releaseMi: anyJobMi,
  jobMi: anyJobMi,
});
const anyStep = fc.oneof(
  { arbitrary: fc.record({ apply: anySize }), weight: 3 },
  fc.record({ scale: anyReplicas }),
  fc.constant({ run: true }),
);

export const anyQuotaSequence: fc.Arbitrary<QuotaSequence> = fc.record({
  otherMi: fc.constantFrom(64, 256, 512),
  steps: fc.array(anyStep, { maxLength: 8, size: 'max' }),
});

export const knownQuotaSequence: QuotaSequence = {
  otherMi: 256,
  steps: [
    { apply: { ...small, podMi: 2_048 } },
    { apply: { ...small, podMi: 2_048, strategy: 'recreate' } },
    { apply: { ...small, releaseMi: 2_048 } },
    { apply: { ...small, podMi: 768, strategy: 'recreate' } },
    { scale: 2 },
    { apply: { ...small, strategy: 'replace', jobMi: 2_048 } },
    { run: true },
    { apply: { ...small, releaseMi: 64, jobMi: 64 } },
    { run: true },
    { apply: { ...small, podMi: 768 } },
  ],
};

type State = { size: Size; counter: number; readonly otherMi: number };

export const toNeeds = (amountMi: number) => ({
  resources: { requests: { memory: `${amountMi}Mi` } },
});

function toDocument({ name }: World, size: Size, counter: number): string {
  const job = { name: 'report', schedule: '0 4 29 2 *', args: ['report'], ...toNeeds(size.jobMi) };
  return JSON.stringify({
    deployment: name,
    image: `shop:1.${counter}`,
    replicas: size.replicas,
    strategy: strategies[size.strategy],
    ...toNeeds(size.podMi),
    ...(size.releaseMi > 0 && { release: { args: ['migrate'], ...toNeeds(size.releaseMi) } }),
    ...(size.jobMi > 0 && { jobs: [job] }),
  });
}

export async function runQuotaSequence(world: World, { otherMi, steps }: QuotaSequence) {
  const other = { ...world, name: world.name.replace('app', 'next') };
  const quota = { metadata: { name: 'small' }, spec: { hard: { memory: `${limitMi}Mi` } } };
  const state: State = { size: small, counter: 0, otherMi };
  try {
    await windlass(other, 'apply -f -', toDocument(other, { ...small, podMi: otherMi }, 0));
    await windlass(world, 'apply -f -', toDocument(world, small, 0));
    await world.kube.send('POST', toPath(world, 'resourcequotas'), quota);
    for (const step of steps) {
      await expectAllPods(state, world);
      if ('run' in step) await runJob(state, world);
      else if ((await change(state, world, step)) === 'stalled') return;
    }
    await expectAllPods(state, world);
  } finally {
    await world.kube.send('DELETE', toPath(world, 'resourcequotas', 'small'));
    // Either may not exist after a failure, which must not be hidden.
    for (const each of [world, other]) await remove(each).catch(() => undefined);
  }
}

/** Also waits until the quota has counted them, so that the next two verdicts see the same. */
async function expectAllPods({ size, otherMi }: State, world: World) {
  const { replicas, podMi } = size;
  const usedMi = otherMi + replicas * podMi;
  await eventually(async () => {
    const [deployment] = await list<Deployment>(world, 'deployments');
    expect(deployment?.status, 'check 13: without a warning, all pods start').toMatchObject({
      observedGeneration: deployment?.metadata.generation,
      replicas,
      updatedReplicas: replicas,
      readyReplicas: replicas,
    });
    const pods = await listAll<Pod>(world, 'pods');
    expect(pods.filter(({ metadata }) => metadata.deletionTimestamp)).toEqual([]);
    const used = await recountQuota(world.kube, world.namespace, 'small');
    expect(used['memory']).toBe(usedMi === 1_024 ? '1Gi' : `${usedMi}Mi`);
  }, soon);
}

/** Kubernetes retries missing pods at any time, so nothing can be compared after `stalled`. */
async function change(
  state: State,
  world: World,
  step: Exclude<QuotaStep, { run: true }>,
): Promise<'settles' | 'stalled'> {
  const isScaling = 'scale' in step;
  const size = isScaling ? { ...state.size, replicas: step.scale } : step.apply;
  if (isScaling && size.replicas === state.size.replicas) return 'settles';
  const line = isScaling ? `scale ${world.name} ${size.replicas}` : 'apply';
  const request = await toRequest(world, line, toDocument(world, size, ++state.counter));
  const predicted = await dryRun(world, request);
  const neverFits = size.replicas * size.podMi > limitMi || size.releaseMi > limitMi;
  const isOutage = predicted.risks.includes('outage') && size.podMi + state.otherMi > limitMi;
  expect(
    predicted.isRejected,
    `check 11: only what can't fit is rejected\n${predicted.reason}`,
  ).toBe(neverFits || isOutage);

  const fields = predicted.warnings.map(({ field }) => field);
  const allMi = (state.size.replicas + size.replicas + 1) * Math.max(state.size.podMi, size.podMi);
  const hasRoom = state.otherMi + allMi + size.releaseMi + size.jobMi <= limitMi;
  if (hasRoom) expect(fields, 'check 15: no warning without a cause').toEqual([]);
  // The real change would wait for the release until its timeout.
  if (fields.includes('release')) return 'settles';

  expectAgreement(predicted, await sendAnyway(world, request));
  if (predicted.isRejected) return 'settles';
  state.size = size;
  if (fields.every((field) => field.startsWith('CronJob/'))) return 'settles';

  const wayBack = isScaling ? `scale ${world.name} 1` : `rollback ${world.name}`;
  const { reason } = await dryRun(world, await toRequest(world, wayBack));
  expect(reason, `check 11: a quota never blocks ${wayBack}`).not.toContain('ResourceQuota');
  return 'stalled';
}

/** A run has no dry run. It is rejected if it can never fit, and completes if there is room. */
async function runJob({ size, otherMi }: State, world: World) {
  const neverFits = size.jobMi > limitMi;
  const hasRoom = otherMi + size.replicas * size.podMi + size.jobMi <= limitMi;
  if (size.jobMi === 0 || !(neverFits || hasRoom)) return;
  const { code, stderr } = await windlass(world, `run ${world.name} --job report`);
  expect(`${code} ${stderr}`, 'check 13: a run gets its pod, or is rejected').toMatch(
    neverFits ? /^125 .*can never fit/s : /^0 /,
  );
}
