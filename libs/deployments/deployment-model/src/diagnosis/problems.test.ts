import { formatState } from '@windlass/diagnosis/testing';
import { expect, it } from 'vitest';
import { diagnoseDeployment, summarizeDeployments } from './diagnose.ts';
import { selectUnhealthy } from './problems.ts';
import { ago, broke, createDetails, nowMs, worked } from './revisions.test-support.ts';
import type { Observed } from './types.ts';

const unready = (observed: Partial<Observed>) =>
  createDetails([broke, worked], {
    health: 'Progressing',
    healthReason: 'NotReady',
    healthSince: ago(1),
    ...observed,
  });

it.each([
  ['without a change', null, 'critical degraded'],
  ['before a change', ago(0), 'critical progressing'],
  ['at the start of a change', ago(1), 'none progressing'],
  ['long after a change, which has kept the old pods', ago(5), 'critical degraded'],
])('judges the loss of all ready pods %s', (_name, rolloutSince, state) => {
  const details = unready({ downSince: ago(1), readyReplicas: 0, rolloutSince });
  expect(formatState(diagnoseDeployment(details, nowMs))).toBe(state);
  expect(selectUnhealthy([details], nowMs)).toHaveLength(state.startsWith('none') ? 0 : 1);
});

it('only counts a change as a rollout', () => {
  const changed = unready({});
  const unstable = unready({ readyReplicas: 2, rolloutSince: null });
  const down = unready({
    readyReplicas: 0,
    downSince: ago(1),
    rolloutSince: null,
  });
  const candidates = [changed, unstable, down];
  expect(summarizeDeployments({ Progressing: 2, Degraded: 1 }, candidates, nowMs).summary).toBe(
    '3 in total, 1 degraded, 1 unstable, 1 rolling out',
  );
  expect(summarizeDeployments({ Unknown: 3 }, candidates, nowMs).counts).toMatchObject({
    unstable: 0,
    rolling: 0,
  });
});
