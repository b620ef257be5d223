import { expect, it } from 'vitest';
import { isEquivalent, isSameJson, toNormalForm } from './same-spec.ts';

it('skips identical list items without changing the verdict', () => {
  const [a, b] = [{ name: 'A', value: '1' }, { name: 'B' }];
  const lists = [undefined, [], [a], [b], [a, b], [b, a], [a, { ...b, value: '' }], [a, a]];
  const containers = lists.flatMap((env) => [
    { image: 'shop:1', env },
    { image: 'shop:1', env, imagePullPolicy: 'IfNotPresent' },
    { image: 'shop', env, imagePullPolicy: 'IfNotPresent' },
    { image: 'shop:1', env, lifecycle: { preStop: { exec: { command: env } } } },
  ]);
  const pods = containers.map((each) => ({ containers: [{ image: 'proxy:1' }, each] }));
  for (const left of pods) {
    const expected = pods.map(
      (right) => toNormalForm(left, 'spec') === toNormalForm(right, 'spec'),
    );
    expect(pods.map((right) => isEquivalent(left, right, 'spec'))).toEqual(expected);
  }
});

it.each([
  [{ a: 1, b: 2 }, { b: 2, a: 1 }, true],
  [{ a: 1, b: undefined }, { a: 1, c: undefined }, true],
  [{ a: 1, b: undefined }, { a: undefined, b: 1 }, false],
  [{ a: 1 }, { a: 1, b: null }, false],
  [{ constructor: 'a' }, { name: 'a' }, false],
  [[1], [1, 2], false],
  [[], {}, false],
])('compares %j with %j', (left, right, isSame) => {
  expect([isSameJson(left, right), isSameJson(right, left)]).toEqual([isSame, isSame]);
});
