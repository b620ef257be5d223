import { expect, it } from 'vitest';
import {
  addStops,
  contradictsStops,
  describeStops,
  keepStops,
  keepUnnamedStops,
} from './restored-copy.ts';
import { defaultSpec } from './types.ts';

const cron = { 'cron.launch_active_jobs': 'off' };
const stops = { max_logical_replication_workers: '0', ...cron };
const workers = { MAX_logical_replication_workers: '8' };
const copy = { ...defaultSpec, config: stops, restoredFrom: { database: 'orders' } };

it('stops a new copy, however its original spells the parameter', () => {
  expect(addStops({ ...workers, work_mem: '8MB' })).toEqual({ ...stops, work_mem: '8MB' });
});

it('lets no file resume a copy', () => {
  expect(keepStops(copy, { replicas: 2 })).toEqual({ replicas: 2 });
  for (const config of [{}, workers]) expect(keepStops(copy, { config }).config).toEqual(stops);
  expect([{}, stops, workers].filter((each) => contradictsStops(copy, each))).toEqual([workers]);
});

it('lets an operation resume only what it names', () => {
  expect(keepUnnamedStops(copy, { config: {} }).config).toEqual(stops);
  expect(keepUnnamedStops(copy, { config: workers }).config).toEqual({ ...workers, ...cron });
  expect(describeStops({ ...copy, config: cron })).toMatch(/so any pg_cron jobs are stopped/);
});

it('leaves the same parameters of other databases to their owners', () => {
  const original = { ...copy, restoredFrom: null };
  expect(keepStops(original, { config: {} }).config).toEqual({});
  expect(describeStops(original)).toBeNull();
});
