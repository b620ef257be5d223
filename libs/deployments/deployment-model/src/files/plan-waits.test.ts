import { required, seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import type { DeploymentSpec } from '../spec/index.ts';
import { getWaitLimitMs, type PlannedDocument, planWaits } from './plan-waits.ts';
import { sortDocuments } from './sort-documents.ts';

type Given = Partial<Omit<PlannedDocument, 'spec'>> & { readonly spec?: Partial<DeploymentSpec> };

const old = { image: 'a:1', replicas: 1 };
const release = { args: ['migrate'] };
const running = { applied: old };
const migrating = { ...running, spec: { release } };
const database = { kind: 'database', work: 'open' } as const;
const connect = (name: string) =>
  ({ env: [{ name: 'DB', database: { name, key: 'url' } }] }) as const;
const mount = (claimName: string) => ({
  volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
});
const own = (name: string) => ({ volumeClaims: [{ name, size: '1Gi' }] });

function toDocuments(file: Record<string, Given>): PlannedDocument[] {
  return Object.entries(file).map(([name, { spec, ...given }], index) => ({
    index,
    kind: 'deployment',
    name,
    namespace: 'shop',
    dependsOn: [],
    applied: null,
    work: 'new',
    creates: [],
    takesHostsFrom: [],
    isQuotaTight: false,
    ...given,
    spec: given.kind === 'database' ? null : { image: 'a:2', replicas: 1, ...spec },
  }));
}

function sort(file: Record<string, Given>): PlannedDocument[] {
  const sorted = sortDocuments(toDocuments(file));
  if (!sorted.ok)
    throw new Error(
      sorted.error.map((each) => `${each.index} ${each.field} ${each.message}`).join('\n'),
    );
  return sorted.value;
}

const order = (file: Record<string, Given>) =>
  sort(file)
    .map(({ name }) => name)
    .join(' ');

/** Such as `web: api applied`, for each deployment that waits. */
function waits(file: Record<string, Given>): string[] {
  const documents = sort(file);
  const planned = planWaits(documents);
  return documents.flatMap(({ index, name }) =>
    required(planned.get(index), name).map((each) => `${name}: ${each.name} ${each.until}`),
  );
}

describe('the order', () => {
  it.each([
    ['the same name', { spec: connect('orders') }, 'web worker'],
    ['the long name', { spec: connect('orders.shop') }, 'web worker'],
    [
      'a sidecar',
      { spec: { containers: [{ name: 'a', image: 'a:1', ...connect('orders') }] } },
      'web worker',
    ],
    [
      'the host, from another namespace',
      { namespace: 'blog', spec: connect('orders.shop') },
      'web worker',
    ],
    ['a namesake', { namespace: 'blog', spec: connect('orders') }, 'worker web'],
    ['another database', { spec: connect('stock') }, 'worker web'],
  ])('puts a release before a deployment with its database: %s', (_case, worker, expected) => {
    expect(order({ worker, web: { spec: { release, ...connect('orders') } } })).toBe(expected);
  });

  it('only moves a deployment as far as the last release of its databases', () => {
    const both = {
      ...connect('orders'),
      containers: [{ name: 'a', image: 'a:1', ...connect('stock') }],
    };
    const file = {
      report: { spec: both },
      worker: { spec: connect('orders') },
      cache: {},
      web: { spec: { release, ...connect('orders') } },
      admin: { spec: { release, ...connect('orders') } },
      depot: { spec: { release, ...connect('stock') } },
      proxy: {},
      orders: database,
    };
    expect(order(file)).toBe('orders cache web admin worker depot report proxy');
  });

  it('moves a dependency forward, so that a release stays ahead of the others', () => {
    const file = { api: { spec: { release }, dependsOn: ['cache'] }, web: {}, cache: {} };
    expect(order(file)).toBe('cache api web');
  });

  it("lets dependsOn override a claim's owner", () => {
    expect(order({ reader: { spec: mount('a') }, owner: { spec: own('a') } })).toBe('owner reader');
    const owner = { spec: own('a'), dependsOn: ['reader'] };
    expect(order({ owner, reader: { spec: mount('a') } })).toBe('reader owner');
  });

  it.each<[Record<string, Given>, string]>([
    [
      { a: { dependsOn: ['b'] }, b: { dependsOn: ['c'] }, c: { dependsOn: ['a'] } },
      '2 dependsOn[0] must not form a cycle: c -> a -> b -> c',
    ],
    [{ a: { dependsOn: ['a'] } }, '0 dependsOn[0] must not form a cycle: a -> a'],
    [{ a: {}, b: { dependsOn: ['a', 'c'] } }, '1 dependsOn[1] must name a document'],
    [{ a: { namespace: 'blog' }, b: { dependsOn: ['a'] } }, '1 dependsOn[0] must name a document'],
    [
      { a: {}, b: { ...database, dependsOn: ['a'] } },
      '1 dependsOn is only allowed for a deployment',
    ],
    [{ a: {}, 'a.shop': {} }, '1 name is already defined in documents[0]'],
  ])('rejects %j', (file, message) => {
    expect(() => sort(file)).toThrow(message);
  });
});

describe('a deployment waits', () => {
  it.each<[string, Record<string, Given>, string[]]>([
    ['for nothing by default', { gateway: running, api: running, cache: {} }, []],
    [
      'for its own database only',
      { web: { spec: connect('a') }, a: database, b: database, cache: {} },
      ['web: a healthy'],
    ],
    [
      'for every database if a Secret could hide one',
      { web: { spec: { envFrom: [{ secretRef: { name: 's' } }] } }, a: database },
      ['web: a healthy'],
    ],
    [
      'not for a database that is ready',
      { web: { spec: connect('a') }, a: { ...database, work: 'none' } },
      [],
    ],
    [
      'for an earlier release',
      { api: migrating, web: running, cache: {} },
      ['web: api applied', 'cache: api applied'],
    ],
    [
      'for a later release only if it runs',
      { gateway: running, cache: {}, api: migrating },
      ['gateway: api applied'],
    ],
    [
      'for releases in turn',
      { web: running, a: migrating, b: migrating },
      ['web: b applied', 'b: a applied'],
    ],
    [
      'for a release that an earlier request has started',
      { web: running, api: { ...migrating, work: 'open' } },
      ['web: api applied'],
    ],
    [
      'not for a release with nothing to run',
      {
        web: running,
        api: { spec: { ...old, release, replicas: 2 }, applied: { ...old, release } },
      },
      [],
    ],
    [
      'not for a release that needs it',
      { cache: running, api: { ...migrating, dependsOn: ['cache'] } },
      ['api: cache healthy'],
    ],
    [
      'for an unchanged one only with dependsOn',
      { a: { work: 'none' }, b: {}, c: { dependsOn: ['a'] } },
      ['c: a healthy'],
    ],
    [
      'for the dependencies of an unchanged dependency',
      { a: {}, b: { work: 'none', dependsOn: ['a'] }, c: { dependsOn: ['b'] } },
      ['c: b healthy', 'c: a healthy'],
    ],
    [
      'for the creation of its claim',
      { reader: { spec: mount('a') }, owner: { spec: own('a') } },
      ['reader: owner applied'],
    ],
    [
      'not for the owner of a claim that exists',
      { reader: { spec: mount('a') }, owner: { spec: own('a'), applied: { ...old, ...own('a') } } },
      [],
    ],
    [
      'for its service account',
      { a: { creates: ['ServiceAccount/s'] }, b: { spec: { serviceAccountName: 's' } } },
      ['b: a applied'],
    ],
    [
      'until its claim is free',
      { a: { applied: { ...old, ...mount('x') } }, b: { spec: mount('x') } },
      ['b: a healthy'],
    ],
    ['for its host', { a: running, b: { takesHostsFrom: [0] } }, ['b: a applied']],
    [
      'for the previous one under a tight quota',
      { a: {}, b: { work: 'none' }, c: { isQuotaTight: true }, d: { isQuotaTight: true } },
      ['c: a healthy', 'd: c healthy'],
    ],
  ])('%s', (_case, file, expected) => {
    expect(waits(file)).toEqual(expected);
  });

  it('as long as the releases may take, and an hour', () => {
    const slow = { spec: { release: { ...release, timeoutSeconds: 3_000 } } };
    expect(getWaitLimitMs(sort({ a: slow, b: slow, c: {} }))).toBe(9_600_000);
  });
});

describe('any file', () => {
  function generate(seed: number): Record<string, Given> {
    const random = seededRandom(seed);
    const maybe = (value: object) => (random.next() < 0.3 ? value : {});
    const pick = () => `d${Math.floor(random.next() * 7)}`;
    const isQuotaTight = random.next() < 0.2;
    const entries = Array.from({ length: 7 }, (_, index): [string, Given] => {
      const spec = {
        ...maybe({ release }),
        ...maybe(connect(pick())),
        ...maybe(mount(pick())),
        ...maybe(own(`d${index}`)),
      };
      const work = { ...maybe({ work: 'none' } as const), ...maybe({ work: 'open' } as const) };
      const applied = random.next() < 0.7 ? { ...old, ...maybe(mount(pick())) } : null;
      return [
        `d${index}`,
        { spec, applied, isQuotaTight, ...work, ...maybe({ dependsOn: [pick()] }) },
      ];
    });
    return Object.fromEntries(entries);
  }

  it('has waits without a cycle, and replaces no pods before a release that it can wait for', () => {
    let sortedFiles = 0;
    for (let seed = 0; seed < 2_000; seed += 1) {
      const sorted = sortDocuments(toDocuments(generate(seed)));
      if (!sorted.ok) continue;
      sortedFiles += 1;
      const planned = planWaits(sorted.value);
      const listAncestors = (start: number) => {
        const found = new Set(planned.get(start)?.map(({ index }) => index));
        for (const each of found) for (const { index } of planned.get(each) ?? []) found.add(index);
        return found;
      };
      const inCycle = sorted.value.filter(({ index }) => listAncestors(index).has(index));
      expect({ seed, inCycle }).toEqual({ seed, inCycle: [] });

      const releases = sorted.value.filter(({ spec, work }) => spec?.release && work !== 'none');
      const replaced = sorted.value.filter(
        (each) => each.applied && each.work === 'new' && !each.spec?.release,
      );
      const unordered = replaced.flatMap(({ index, name }) =>
        releases
          .filter(
            (each) =>
              !listAncestors(index).has(each.index) && !listAncestors(each.index).has(index),
          )
          .map((each) => `${name} ${each.name}`),
      );
      expect({ seed, unordered }).toEqual({ seed, unordered: [] });
    }
    expect(sortedFiles).toBeGreaterThan(1_000);
  });
});
