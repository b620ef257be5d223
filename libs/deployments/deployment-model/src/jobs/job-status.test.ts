import type { CronJob } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { applyMergePatch } from '../spec/index.ts';
import type { JobResult } from './job-result.ts';
import { assessCronJob, type CronJobStatus } from './job-status.ts';

const at = (time: string) => `2026-12-22T${time}:00.000Z`;
const job = { name: 'nightly', schedule: '0 3 * * *', command: ['true'] };
const metadata = { creationTimestamp: at('01:00') };

type Run = ReturnType<typeof run>;
function run(name: string, state: JobResult['state'], time: string | null, more = {}) {
  const exitCode = time === null ? null : Number(state === 'failed');
  const result = { state, exitCode, active: time === null, finishedAt: time && at(time), ...more };
  return { job: { metadata: { name, ...metadata } }, result: result as JobResult };
}

function assess(now: string, edit: object | null, runs: Run[] = [], previous?: CronJobStatus) {
  const cronJob = edit ? (applyMergePatch({ metadata, spec: job }, edit) as CronJob) : undefined;
  return assessCronJob(job, { cronJob, runs, previous, isPaused: false }, Date.parse(at(now)));
}

describe('the state of a job', () => {
  const changed = (more = {}) => ({
    metadata: { managedFields: [{ time: at('08:59'), ...more }] },
  });
  it.each<[string, string, object, Run[]?]>([
    ['overdue', 'no run has started', {}],
    ['overdue', 'only its status has changed', changed({ subresource: 'status' })],
    ['scheduled', 'it has run', { status: { lastScheduleTime: at('03:00') } }],
    ['scheduled', 'it is new', { metadata: { creationTimestamp: at('04:00') } }],
    ['scheduled', 'it was just resumed', changed()],
    ['scheduled', 'its time zone is behind', { spec: { timeZone: 'America/Denver' } }],
    ['scheduled', 'a long run has just ended', {}, [run('a', 'succeeded', '08:59')]],
    ['running', 'a long run is active', {}, [run('a', 'running', null)]],
    ['suspended', 'it is suspended', { spec: { suspend: true } }],
  ])('is %s if %s', (state, _, edit, runs = []) => {
    expect(assess('09:00', edit, runs).state).toBe(state);
  });

  it('allows five minutes, and notices a deleted CronJob', () => {
    expect(assess('03:05', {})).toMatchObject({ state: 'scheduled', nextRunAt: at('03:00') });
    expect(assess('03:06', {}).state).toBe('overdue');
    expect(assess('02:00', null).state).toBe('missing');
  });
});

describe('the last run', () => {
  const failed = run('a', 'failed', '03:01');
  const last = (runs: Run[], before: Run[]) =>
    assess('09:00', {}, runs, assess('08:00', {}, before)).lastRun;

  it('stays failed until a run succeeds', () => {
    const stopped = run('b', 'failed', '04:00', { reason: 'Stopped' });
    expect(last([failed, stopped, run('c', 'running', null)], [failed])?.name).toBe('a');
    expect(last([failed, run('c', 'succeeded', '05:00')], [failed])?.state).toBe('succeeded');
  });

  it('outlives its Job and its pod', () => {
    expect(last([failed], [failed, run('c', 'succeeded', '05:00')])?.name).toBe('c');
    expect(last([run('a', 'failed', '03:01', { exitCode: null })], [failed])?.exitCode).toBe(1);
  });

  it('has failed only while its pod cannot start', () => {
    const stuck = run('a', 'failed', null);
    expect(last([stuck], [])?.state).toBe('failed');
    expect(last([run('a', 'running', null)], [stuck])).toBeNull();
  });
});
