import { expect, it } from 'vitest';
import { findReplacedFields } from './superseded.ts';

const base = { image: 'web:1', replicas: 2 };
const env = [{ name: 'MODE', value: 'fast' }];
const restarted = (year: number) => ({ restartedAt: `${year}-01-01T00:00:00.000Z` });

it.each([
  // operation, before it, its own spec, a later spec, what is replaced
  ['UPDATE', {}, { env }, {}, ['env.MODE']],
  ['UPDATE', { env }, {}, { env }, ['env.MODE']],
  ['UPDATE', {}, { image: 'web:2' }, { image: 'web:2', env, replicas: 5, paused: true }, []],
  ['UPDATE', {}, { replicas: 5 }, {}, ['replicas']],
  ['UPDATE', {}, { dnsPolicy: 'Default' }, { dnsPolicy: 'None' }, ['dnsPolicy']],
  ['SCALE', {}, {}, { replicas: 5 }, ['replicas']],
  ['PAUSE', {}, { paused: true }, {}, ['paused']],
  ['RESTART', {}, restarted(2026), restarted(2027), []],
  ['RESTART', restarted(2025), restarted(2026), restarted(2025), ['restartedAt']],
])('%s from %j to %j, then %j: replaces %j', (operation, previous, spec, later, fields) => {
  const specs = { previousSpec: { ...base, ...previous }, spec: { ...base, ...spec } };
  const own = { operation, patch: null, ...specs };
  expect(findReplacedFields(own, { ...base, ...later })).toEqual(fields);
});
