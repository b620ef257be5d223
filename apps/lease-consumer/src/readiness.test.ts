import { createHealth } from '@windlass/lifecycle';
import { expect, it } from 'vitest';
import { watchAws } from './readiness.ts';

const settings = { applicationName: 'app', failoverMs: 10_000 };

it.each(['app', 'app-metadata'])('fails if only the table %s does not respond', async (failing) => {
  const health = createHealth();
  let nowMs = 0;
  const watch = watchAws(health, { monotonicMs: () => nowMs }, settings);
  nowMs = settings.failoverMs;
  for (const tableName of ['app', 'app-metadata', 'app-WorkerMetricStats']) {
    watch.dynamodb({ tableName, outcome: tableName === failing ? 'access-denied' : 'done' });
  }
  expect(await health.ready()).toMatchObject({
    ok: false,
    components: { dynamodb: { ok: false } },
  });
  watch.dynamodb({ tableName: failing, outcome: 'done' });
  expect(await health.ready()).toMatchObject({ ok: true });
});

it('fails while the stream is unreachable, but not because of the output, which has its own check', async () => {
  const health = createHealth();
  const { observe } = watchAws(health, { monotonicMs: () => 0 }, settings);
  observe({ kind: 'ability-changed', isAble: false, away: ['output', 'stream'], reason: '' });
  expect(await health.ready()).toMatchObject({ ok: false, components: { kinesis: { ok: false } } });
  observe({ kind: 'ability-changed', isAble: false, away: ['output'], reason: '' });
  expect(await health.ready()).toMatchObject({ ok: true });
});
