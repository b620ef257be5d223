import { sumUsage } from '@windlass/api-client';
import { type KubeClient, KubeError } from '@windlass/kube';
import type { Pod } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { presentPod } from './pods.ts';
import { addUsage } from './usage.ts';

const running = { ready: true, restartCount: 0, image: '', imageID: '' };
const pods = ['new', 'old'].map(
  (name): Pod => ({
    metadata: { name, namespace: 'shop' },
    spec: {
      containers: [{ name: 'app', resources: { limits: { cpu: '1', memory: '448Mi' } } }],
      initContainers: [{ name: 'proxy', resources: { limits: { memory: '64Mi' } } }],
    },
    status: {
      containerStatuses: [{ name: 'app', ...running }],
      initContainerStatuses: [{ name: 'proxy', ...running }],
    },
  }),
);

async function show(listAll: () => Promise<object>) {
  const shown = pods.map((pod) => presentPod(pod, pods));
  const list = await addUsage({ listAll } as unknown as KubeClient, 'app=web', pods, shown);
  const items = list.items.map(
    (it) => `${sumUsage(it, 'cpu').text}, ${sumUsage(it, 'memory').text}`,
  );
  return { ...list, items };
}

it('joins measurements by name, and adds up the containers', async () => {
  const containers = [
    { name: 'proxy', usage: { cpu: '0', memory: '10Mi' } },
    { name: 'app', usage: { cpu: '11200345n', memory: '409600Ki' } },
  ];
  const items = ['foreign', 'old'].map((name) => ({ metadata: { name }, containers }));
  expect(await show(async () => ({ items }))).toEqual({
    items: ['-, - / 512Mi', '12m, 410Mi / 512Mi'],
  });
});

it.each([
  [404, 'no metrics-server'],
  [403, "isn't allowed"],
  [0, "isn't responding"],
])('has a note, and no zeros, after status %i', async (status, cause) => {
  const error = new KubeError({ status, operation: 'list', reason: '', message: '' });
  expect(await show(() => Promise.reject(error))).toEqual({
    items: ['-, - / 512Mi', '-, - / 512Mi'],
    note: expect.stringContaining(cause),
  });
});
