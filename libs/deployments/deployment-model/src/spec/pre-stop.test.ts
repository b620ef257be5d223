import { expect, it } from 'vitest';
import { readPod, toPod } from '../pod/index.ts';
import { withPreStop } from './pre-stop.ts';

const sleep = { preStop: { sleep: { seconds: 5 } } };
const own = { preStop: { exec: { command: ['drain'] } } };
const served = { image: 'a', replicas: 1, service: { ports: [{ port: 80 }] } };

it.each([
  [{}, {}, sleep],
  [{ terminationGracePeriodSeconds: 10 }, {}, sleep],
  [{ terminationGracePeriodSeconds: 9 }, { lifecycle: sleep }, undefined],
  [{ preStopSleep: false }, { lifecycle: sleep }, undefined],
  [{ preStopSleep: false, lifecycle: sleep }, {}, sleep],
  [{ lifecycle: own }, {}, own],
  [{}, { lifecycle: own }, own],
  [{}, { terminationGracePeriodSeconds: 2 }, undefined],
])('a spec with %j, whose pods have %j, gets %j', (fields, live, lifecycle) => {
  const spec = { ...served, ...fields };
  expect(
    readPod(withPreStop(toPod({ ...spec, ...live }, 'web'), spec, 'web'), 'web').lifecycle,
  ).toEqual(lifecycle);
});

it("covers the spec's sidecars, but not injected ones", () => {
  const spec = { ...served, containers: [{ name: 'ours', image: 'b' }] };
  const live = toPod(
    { ...spec, containers: [...spec.containers, { name: 'theirs', image: 'c' }] },
    'web',
  );
  const { containers } = readPod(withPreStop(live, spec, 'web'), 'web');
  expect(containers?.map(({ lifecycle }) => lifecycle)).toEqual([sleep, undefined]);
});
