import { expect, it } from 'vitest';
import { findUnannounced, type RestChange } from './rest-changes.ts';

// The IDs, levels and texts are those of oasdiff 1.39.
const route = { operation: 'GET', path: '/api/v1/me' };
const routeGone = {
  ...route,
  id: 'api-path-removed-without-deprecation',
  level: 3,
  text: 'api path removed without deprecation',
};
const fieldGone = {
  ...route,
  id: 'response-optional-property-removed',
  level: 1,
  text: 'removed the optional property `anyOf[#/components/schemas/Me]/teams` from the response with the `200` status',
};
const addValue = (field: string): RestChange => ({
  ...route,
  id: 'response-property-enum-value-added',
  level: 3,
  text: `added the new \`late\` enum value to the \`${field}\` response property for the response status \`200\``,
});

const count = (change: RestChange, now: string, before = '') =>
  findUnannounced([change], { before, now }).length;

it.each([
  ['no entry', routeGone, '', 1],
  ['its step', routeGone, '- **Breaking:** `GET /api/v1/me` is gone. Use `GET /api/v1/you`.', 0],
  ['no step', routeGone, '- **Breaking:** `GET /api/v1/me` is gone.', 1],
  ['an ordinary entry', routeGone, '- `GET /api/v1/me` is faster. Enjoy it.', 1],
  [
    'the step of another route',
    routeGone,
    '- **Breaking:** `GET /x` is gone. Use `GET /api/v1/me`.',
    1,
  ],
  ['no entry for a field', fieldGone, '- **Breaking:** `200` is rare. Expect `201`.', 1],
  ['the step of a field', fieldGone, '- **Breaking:** `teams` is gone. Read `namespaces`.\r\n', 0],
  ['no entry for a new status', addValue('status'), '', 1],
  ['no entry for a new code', addValue('waited/code'), '', 0],
  ['no entry for a new route', { ...route, id: 'endpoint-added', level: 1, text: '' }, '', 0],
])('judges a change with %s', (_name, change, changelog, expected) => {
  expect(count(change, changelog)).toBe(expected);
});

it("doesn't count an entry that the baseline already has", () => {
  const entry = '- **Breaking:** `teams` has objects. Read their `name`.';
  expect(count(fieldGone, entry, entry)).toBe(1);
});
