import { fail } from '@windlass/base';
import { parseSettings } from '@windlass/config';
import { maxLeasesPerWorker, type WorkerRow } from '@windlass/stream-model';
import { shellExamples } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import {
  computeTarget,
  describeMismatch,
  isBalanced,
  retryTimeouts,
  scenarios,
} from './scenarios.ts';
import { type StreamsSettings, streamsSettings } from './settings.ts';

const row = (shardCount: number, workerCount: number, maxLeases: number) => ({
  shardCount,
  workerCount,
  maxLeasesPerWorker: maxLeases,
  updatedAt: '2026-11-21T12:00:00.000Z',
  updatedBy: 'c-0',
  createdAt: '2026-11-21T11:00:00.000Z',
});
const worker = (ordinal: number, maxLeases: number): WorkerRow => ({
  ...row(60, 2, maxLeases),
  workerId: `c-${ordinal}`,
  instanceId: 'x',
  heartbeat: 1,
  leasesHeld: 30,
  state: 'live',
  ordinal,
  version: null,
});

function settingsWith(env: Readonly<Record<string, string>>): StreamsSettings {
  const settings = parseSettings(streamsSettings, env);
  if (!settings.ok) throw new Error(JSON.stringify(settings.error));
  return settings.value;
}

describe('the scenarios', () => {
  it.each(scenarios)('$shards shards, $workers workers: $expected', (scenario) => {
    expect(maxLeasesPerWorker(scenario.shards, scenario.workers)).toBe(scenario.expected);
  });

  it('start from the counts of a new stack, whatever an earlier test left behind', () => {
    const settings = settingsWith({ KINESIS_IS_STAND_IN: 'true' });
    expect(computeTarget(settings, { workers: 5 })).toEqual({ shards: 30, workers: 5 });
    expect(computeTarget(settings, { shards: 300 })).toEqual({ shards: 300, workers: 3 });
  });

  it('leave the shards of a real stream alone', () => {
    expect(computeTarget(settingsWith({}), { workers: 5 })).toEqual({ shards: null, workers: 5 });
  });

  it('wait until new workers have their share, and every shard has a lease', () => {
    expect(isBalanced([10, 10, 10, 0, 0], 30)).toBe(false);
    expect(isBalanced([6, 6, 6, 6, 6], 31)).toBe(false);
    expect(isBalanced([7, 6, 6, 6, 6], 31)).toBe(true);
  });

  it('finish only when the coordinator and every worker have the maximum', () => {
    const coordinator = row(60, 2, 30);
    const workers = [worker(0, 30), worker(1, 30)];
    expect(describeMismatch({ coordinator, workers }, 60, 2)).toBeNull();
    expect(describeMismatch({ coordinator: null, workers }, 60, 2)).toMatch('no coordinator');
    expect(describeMismatch({ coordinator: row(30, 2, 15), workers }, 60, 2)).toMatch('30/2: 15');
    expect(describeMismatch({ coordinator, workers: [worker(0, 30)] }, 60, 2)).toMatch('1 of 2');
    const late = [worker(0, 30), worker(1, 20)];
    expect(describeMismatch({ coordinator, workers: late }, 60, 2)).toMatch('c-1 has 20');
    const leaving = [worker(0, 30), worker(1, 30), { ...worker(2, 20), state: 'leaving' as const }];
    expect(describeMismatch({ coordinator, workers: leaving }, 60, 2)).toBeNull();
  });
});

it('the guide has all scenarios, each with its command', () => {
  const examples = shellExamples('docs/streams/scale.md');
  const example = examples.find((each) => each.startsWith('make metadata'));
  const lines = scenarios.map(({ shards, workers, expected }) => {
    const change = workers === 3 ? `test-shards N=${shards}` : `test-workers N=${workers}`;
    const command = expected === scenarios[0].expected ? 'metadata' : change;
    const unread = shards - workers * expected;
    const note = unread > 0 ? `, so ${unread} shards stay unread` : '';
    return `make ${command} # ${shards} shards, ${workers} workers: ${expected}${note}\n`;
  });
  expect(example?.replaceAll(/ +/g, ' ')).toBe(
    `${lines.join('')}make test-shards N=30 # back to 30 shards, which are all read\n`,
  );
});

it('retries a timeout of Kinesis, but no other failure', async () => {
  const refused = { kind: 'unavailable', message: 'connection refused' } as const;
  const failures = [{ kind: 'unavailable', message: 'no response', isTimeout: true } as const];
  const call = () => Promise.resolve(fail(failures.shift() ?? refused));
  expect(await retryTimeouts(60_000, call)).toEqual(fail(refused));
});
