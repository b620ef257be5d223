import { expect, it } from 'vitest';
import { toPodAmounts } from './quota-amounts.ts';

const gibibyte = 2n ** 30n * 10n ** 9n;
const requests = (memory: string) => ({ requests: { memory } });
const limits = (memory: string) => ({ limits: { memory } });

it.each([
  ["the pod's request", requests('4Gi'), requests('1Gi'), 4n],
  ["the pod's limit, if nothing has a request", limits('4Gi'), {}, 4n],
  ["the container's request, if the pod only has a limit", limits('4Gi'), requests('1Gi'), 1n],
])('counts %s', (_name, ofPod, ofContainer, expected) => {
  const pod = { resources: ofPod, containers: [{ name: 'web', resources: ofContainer }] };
  expect(toPodAmounts(pod)['requests.memory']).toBe(expected * gibibyte);
});
