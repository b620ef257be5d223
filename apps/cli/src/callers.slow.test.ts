/** Changes that would break a deployment that calls another, against a real single pod and cluster. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createEndToEnd } from './testing/end-to-end.ts';

const { start, stop, windlass, failing } = createEndToEnd();
beforeAll(() => start(), 300_000);
afterAll(stop);

const common = 'image: a, minReadySeconds: 0';
const notify = (port: number) =>
  `{deployment: notify, ${common}, service: {ports: [{port: ${port}}]}}`;
const shop = (port: number) => `{deployment: shop, ${common}, args: ["http://notify:${port}"]}`;
const both = (port: number) => `items: [${notify(port)}, ${shop(port)}]`;

it('only removes a called port together with its caller, or with the risk accepted', async () => {
  const rejected = /^3 .*shop calls notify:8080 in an argument.*--accept-risk/s;
  await windlass('apply -f -', both(8080));
  expect(await failing('apply -f -', notify(9090))).toMatch(rejected);
  expect(await failing('delete notify --yes')).toMatch(rejected);
  expect(await failing('delete -f - --yes', notify(8080))).toMatch(rejected);

  await windlass('apply -f -', both(9090));
  await windlass('apply -f - --accept-risk', notify(7070));
  expect(await failing('why shop')).toMatch(
    /It calls notify, which .* changed .* \(revision 3: service/,
  );

  await windlass('apply -f -', both(9090));
  expect(await windlass('delete -f - --yes', both(9090))).toMatch(/deleted\n.*deleted\n$/);
});
