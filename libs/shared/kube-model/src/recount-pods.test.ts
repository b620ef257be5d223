import { expect, it } from 'vitest';
import { recountPods } from './recount-pods.ts';

const resources = { requests: { memory: '100Mi' } };
const pod = { metadata: {}, spec: { containers: [{ name: 'app', resources }] } };

function recount(memory: string) {
  const used = { 'requests.memory': memory, services: '3' };
  const quota = { metadata: {}, spec: { hard: used }, status: { hard: used, used } };
  return recountPods([quota], [pod])[0]?.status?.used;
}

it('leaves out a pod that is gone, and keeps what other objects use', () => {
  expect(recount('700Mi')).toEqual({ 'requests.memory': '100Mi', services: '3' });
});

it("adds no pod, because it may be outside the quota's scope", () => {
  expect(recount('50Mi')).toMatchObject({ 'requests.memory': '50Mi' });
});
