import { KubeError } from '@windlass/kube';
import { expect, it } from 'vitest';
import { toErrorOutcome } from './outcome.ts';

const toOutcome = (status: number) =>
  toErrorOutcome(new KubeError({ operation: 'get', status, reason: '', message: 'no' }));

it.each([0, 401, 429, 502, 503, 504])('%i is an outage, which uses up no attempt', (status) => {
  expect(toOutcome(status)).toMatchObject({ kind: 'transient', counts: false });
});

it('a failed webhook uses up an attempt, because the request may be the cause', () => {
  expect(toOutcome(500)).toMatchObject({ kind: 'transient', counts: true });
});
