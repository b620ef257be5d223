import { toCommand } from '@windlass/diagnosis';
import { expect, it } from 'vitest';
import { checkRollback, type RollbackFacts } from './check-rollback.ts';
import { ago, revision } from './revisions.test-support.ts';
import type { Revision } from './types.ts';

type Step = Partial<Revision>;

const env = [{ name: 'TOKEN', secretKeyRef: { name: 'keys', key: 'token' } }];
const v1 = { image: 'shop:1', replicas: 1, env, service: { ports: [{ port: 80 }] } };
const v2 = { ...v1, image: 'shop:2' };
const deploy: Step = {};
const scale: Step = { operation: 'SCALE', spec: { ...v2, replicas: 3 } };
const secret: Step = { operation: 'RESTART', restartCause: { kind: 'secret', name: 'keys' } };
const service: Step = { spec: { ...v2, service: { ports: [{ port: 80, targetPort: 81 }] } } };
const crashed: Step = { healthy: false, wasHealthy: true };

/** Revision 1 has v1. The steps follow it, with healthy pods of v2 unless they say otherwise. */
function check(steps: readonly Step[], facts: Partial<RollbackFacts> = {}) {
  const revisions = [{ spec: v1 }, ...steps]
    .map((step, index) => revision(index + 1, 5, { spec: v2, healthy: true, ...step }))
    .toReversed();
  const usual = { identifier: 'web.shop', namespace: 'shop', isEdited: false, downSince: null };
  return checkRollback({ ...usual, revisions, ...facts }, { spec: v1, revision: 1 });
}

it('names what helps after a change that a rollback would not undo', async () => {
  const cases: Record<string, readonly Step[]> = {
    'a secret, then a scale': [deploy, secret, scale],
    'a secret that crashes new pods': [crashed, { ...secret, healthy: false }],
    'a secret whose restart was refused': [deploy, { ...secret, status: 'FAILURE' }],
    'a secret that was corrected': [deploy, { ...secret, healthy: false }, secret],
    'a rotation': [deploy, { ...secret, restartCause: { kind: 'database', name: 'orders' } }],
    'a scale, then the Service': [deploy, scale, service],
    'the Ingress': [deploy, { spec: { ...v2, ingress: { host: 'shop.example.com' } } }],
    'a secret and the Service': [deploy, secret, service],
  };
  const texts = Object.entries(cases).map(([name, steps]) => {
    const { message, next = [] } = check(steps) ?? {};
    const commands = next.map((step) => toCommand(step, null)?.args.join(' '));
    return [name, '----', message, ...commands, ''].join('\n');
  });
  await expect(texts.join('\n')).toMatchFileSnapshot('testdata/check-rollback.txt');
});

it.each<[string, readonly Step[], Partial<RollbackFacts>]>([
  ['a scale and a restart', [deploy, scale, { operation: 'RESTART' }], {}],
  ['a new image with a new Service', [service], {}],
  ['a secret, then a new image', [{ ...secret, spec: v1 }, deploy], {}],
  ['a secret for pods that were never healthy', [{ healthy: false }, secret], {}],
  ['a secret for pods that were already down', [crashed, secret], { downSince: ago(9) }],
  ['a Service for pods that fail', [deploy, service], { isDegraded: true }],
  ['a Service that was changed back', [deploy, service, deploy], {}],
  ['a rollback to a revision', [deploy, secret, { operation: 'ROLLBACK' }], {}],
  ['an edit with kubectl', [deploy, secret], { isEdited: true }],
  ['a failed release', [deploy, secret], { isReleaseBlocked: true }],
])('allows a rollback after %s', (_name, steps, facts) => {
  expect(check(steps, facts)).toBeNull();
});
