import { expect, it } from 'vitest';
import { toDeploymentPodPattern, toNumberedPattern } from './pod-names.ts';

const matches = (pattern: string, name: string) => new RegExp(`^(?:${pattern})$`).test(name);
const generateName = (owner: string) => `${`${owner}-`.slice(0, 58)}x7k2p`;

it('finds the pods of a Deployment with a name of any length', () => {
  for (let length = 1; length <= 253; length++) {
    const name = 'a.b-c'.repeat(51).slice(0, length);
    const pods = ['456789', 'bcdf4567', '7d9f8b6c54'].map((hash) =>
      generateName(`${name}-${hash}`),
    );
    expect(pods.filter((pod) => matches(toDeploymentPodPattern(name), pod))).toEqual(pods);
  }
});

it.each([
  ['another Deployment', generateName('web-admin-7d9f8b6c54')],
  ['a numbered Deployment', generateName('web-2-7d9f8b6c54')],
  ['a Deployment named like a ReplicaSet', generateName('web-7d9f8b6c54-7d9f8b6c54')],
  ['a Deployment with a prefix', generateName('my-web-7d9f8b6c54')],
  ['a Job or DaemonSet', generateName('web-db')],
  ['a CronJob with its name', generateName('web-29984567')],
  ['its release', generateName('web-release-4-7d9f8b6c')],
  ['its run', generateName('web-run-7d9f8b6c54bb')],
  ['its job', generateName('web-db-7d9f8b6c-29984567')],
  ['a StatefulSet', 'web-0'],
  ['a database', 'web-bcdf4-1'],
])('does not give web the pods of %s', (_owner, pod) => {
  expect(matches(toDeploymentPodPattern('web'), pod)).toBe(false);
});

it('takes a dot literally', () => {
  expect(matches(toDeploymentPodPattern('a.b'), generateName('a-b-7d9f8b6c54'))).toBe(false);
  expect(matches(toNumberedPattern('a.b'), 'a-b-1')).toBe(false);
});

it('only finds the instances of a database', () => {
  const names = ['db-0', 'db-12', 'db-1-wal', 'db-1-initdb-x7k2p', 'db-2-1', 'db-24567'];
  expect(names.filter((name) => matches(toNumberedPattern('db'), name))).toEqual(['db-0', 'db-12']);
});
