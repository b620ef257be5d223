import { seededRandom } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import { type ComparedField, type DatabaseSpec, defaultSpec } from '../spec/index.ts';
import {
  type Difference,
  type FinishedRequest,
  nextFix,
  planDatabase,
  planSchedule,
  toAdoptedChange,
} from './plan-database.ts';

const desired: DatabaseSpec = { ...defaultSpec, version: '17.2', replicas: 3 };

describe('planDatabase', () => {
  it('ignores quantities that are only written differently', () => {
    expect(planDatabase(desired, { ...desired, cpu: '0.5', memory: '1024Mi' }, {}, [])).toEqual([]);
  });

  it('does not compare versions as numbers', () => {
    const plan = planDatabase(
      { ...desired, version: '17.10' },
      { ...desired, version: '17.1' },
      {},
      [],
    );
    expect(plan).toMatchObject([{ field: 'version' }]);
  });

  it('fixes edited fields in a fixed order, and related ones with one operation', () => {
    const plan = planDatabase(
      desired,
      { ...desired, replicas: 1, cpu: '2', memory: '4Gi' },
      {},
      [],
    );
    expect(plan.map(({ field, action }) => `${field} ${action}`)).toEqual([
      'memory fix',
      'cpu fix',
      'replicas fix',
    ]);
    expect(nextFix(plan)).toEqual({ type: 'resize', change: { memory: '1Gi', cpu: '500m' } });
  });

  it('follows the policy', () => {
    const policy = { replicas: 'report', cpu: 'ignore' } as const;
    const plan = planDatabase(desired, { ...desired, replicas: 1, cpu: '2' }, policy, []);
    expect(plan.map(({ action }) => action)).toEqual(['ignore', 'report']);
    expect(nextFix(plan)).toBeNull();
  });

  it('resumes a database that was halted manually', () => {
    const plan = planDatabase(desired, { ...desired, halted: true }, {}, []);
    expect(nextFix(plan)).toEqual({ type: 'resume', change: { halted: false } });
  });

  it('reports storage that is larger than desired, and grows storage that is too small', () => {
    const grown = planDatabase(desired, { ...desired, storage: '900Ti' }, {}, []);
    expect(grown).toMatchObject([{ field: 'storage', action: 'report' }]);
    expect([toAdoptedChange(grown), nextFix(grown)]).toEqual([null, null]);
    const small = planDatabase(desired, { ...desired, storage: '5Gi' }, {}, []);
    expect(nextFix(small)).toEqual({ type: 'grow', change: { storage: '10Gi' } });
  });

  it.each([
    ['17.2', '18.1', 'report'],
    ['percona-8.0.40', 'percona-8.4.3', 'report'],
    ['registry:5000/postgresql:17.2', '18-standard', 'report'],
    ['18-standard', 'registry:5000/postgresql:18.7', 'fix'],
  ])('never undoes an edit with a downgrade: %s, edited to %s', (version, edited, action) => {
    const plan = planDatabase({ ...desired, version }, { ...desired, version: edited }, {}, []);
    expect(plan).toMatchObject([{ field: 'version', action }]);
  });

  it('adopts the change of the newest request, unless Windlass made that request', () => {
    const scaling = (replicas: number, isOurs: boolean): FinishedRequest => ({
      name: `autoscaler-${replicas}`,
      isOurs,
      change: { replicas },
    });
    const found = { ...desired, replicas: 5 };
    const adopted = planDatabase(desired, found, {}, [scaling(3, true), scaling(5, false)]);
    expect(adopted).toMatchObject([{ action: 'adopt', reason: 'autoscaler-5 changed it' }]);
    const edited = planDatabase(desired, found, {}, [scaling(5, false), scaling(3, true)]);
    expect(edited).toMatchObject([{ action: 'fix' }]);
  });
});

describe('a plan that was applied', () => {
  it('is followed by an empty plan, for any differences', () => {
    const random = seededRandom('plans');
    const pick = <Value>(...values: readonly Value[]): Value =>
      values[Math.floor(random.next() * values.length)] as Value;
    const anySpec = (): DatabaseSpec => ({
      ...desired,
      version: pick('16.4', '17.2', '18.1'),
      replicas: pick(1, 2, 3),
      cpu: pick('500m', '0.5', '2'),
      memory: pick('1Gi', '1024Mi', '2Gi'),
      storage: pick('10Gi', '20Gi'),
      halted: pick(true, false),
    });
    for (let round = 0; round < 2_000; round += 1) {
      let wish = anySpec();
      let found: Pick<DatabaseSpec, ComparedField> = anySpec();
      let left: readonly Difference[] = [];
      const requests = [{ name: 'other', isOurs: false, change: { replicas: pick(1, 2, 3) } }];
      for (let step = 0; ; step += 1) {
        expect(step).toBeLessThan(10);
        const plan = planDatabase(wish, found, {}, requests);
        const adopted = toAdoptedChange(plan);
        const fix = nextFix(plan);
        left = plan.filter(({ action }) => action !== 'report');
        if (adopted === null && fix === null) break;
        wish = { ...wish, ...adopted };
        if (fix !== null) {
          found = { ...found, ...fix.change };
          requests.push({ name: 'ours', isOurs: true, change: fix.change as never });
        }
      }
      expect(left).toEqual([]);
    }
  });
});

it.each([
  [[], {}, 'schedule-backups'],
  [['0 4 * * *'], {}, 'schedule-backups'],
  [['0 4 * * *', '0 3 * * *'], {}, undefined],
  [[], { spec: { ...defaultSpec, halted: true } }, undefined],
  [[], { archiving: { store: null, failsSince: null } }, undefined],
])(
  'with the schedules %j, repairs only a database that runs and archives: %#',
  (active, more, type) => {
    const desired = { ...defaultSpec, backupSchedule: '0  3 * * * ' };
    const reading = {
      health: 'healthy',
      reason: '',
      message: '',
      spec: desired,
      isPaused: false,
    } as const;
    expect(nextFix(planSchedule(desired, { ...reading, ...more }, {}, active))?.type).toBe(type);
  },
);
