import { seededRandom } from '@windlass/base';
import { type Directive, runScripts } from '@windlass/testkit';
import { expect } from 'vitest';
import { readCluster } from './cluster.test-support.ts';
import { assessRollout, needsPods } from './rollout-health.ts';
import type { RolloutInput } from './types.ts';

const shufflesPerStep = 20;

await runScripts(new URL('./testdata/', import.meta.url), () => run);

/** `health` takes a cluster, in the format of cluster.test-support.ts. */
function run(directive: Directive): string {
  if (directive.name !== 'health') throw new Error(`${directive.location}: no such directive`);
  const input = readCluster(directive.input);
  // `now` is in seconds, in the same minute as all other times.
  const nowMs = Date.UTC(2031, 0, 1) + Number(directive.named.get('now')?.[0] ?? 59) * 1_000;
  const reported = assessRollout(input, nowMs);
  for (let seed = 0; seed < shufflesPerStep; seed += 1) {
    expect(assessRollout(shuffled(input, seed), nowMs)).toEqual(reported);
  }
  const alone = { ...input, replicaSets: [], pods: [], events: [] };
  const needs = needsPods(input.deployment, nowMs);
  if (!needs) expect(assessRollout(alone, nowMs)).toEqual(reported);
  const { recheckAtMs, exitCode } = reported;
  const exit = exitCode === undefined ? '' : `, exit code ${exitCode}`;
  const recheck =
    recheckAtMs === undefined ? '' : `, recheck in ${(recheckAtMs - nowMs) / 1_000} s`;
  return `${reported.health} ${reported.reason}${exit}${recheck}${needs ? '' : ' (by the deployment alone)'}\n${reported.message}`;
}

/** The same objects in another order: lists of the cluster, of conditions and of containers. */
function shuffled(input: RolloutInput, seed: number): RolloutInput {
  const random = seededRandom(seed);
  const shuffle = <Item>(items: readonly Item[]): readonly Item[] =>
    items
      .map((item) => ({ item, key: random.next() }))
      .toSorted((left, right) => left.key - right.key)
      .map(({ item }) => item);
  const pods = input.pods.map((pod) => ({
    ...pod,
    status: {
      ...pod.status,
      conditions: shuffle(pod.status?.conditions ?? []),
      containerStatuses: shuffle(pod.status?.containerStatuses ?? []),
      initContainerStatuses: shuffle(pod.status?.initContainerStatuses ?? []),
    },
  }));
  return {
    deployment: input.deployment,
    replicaSets: shuffle(input.replicaSets),
    pods: shuffle(pods),
    events: shuffle(input.events),
  };
}
