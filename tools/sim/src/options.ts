/** The command line: npm run sim -- --scenario=raft --seed=42 --ticks=100000 */
import { parseArgs } from 'node:util';
import { fail, getErrorMessage, ok, type Result } from '@windlass/base';
import type { Bugs, Scenario } from './scenario.ts';
import { scenarios } from './scenarios.ts';

export type Options = {
  readonly scenarios: readonly Scenario[];
  readonly firstSeed: number;
  readonly seedsCount: number;
  readonly ticks: number;
  readonly bugs: Bugs;
  /** `locks`: no membership changes, upgrades or lost disks. `leases`: no faults. */
  readonly isSteady: boolean;
  /** Stops after this time, even if seeds are left. Null: runs all seeds. */
  readonly secondsMax: number | null;
  /** Adds failing seeds to the file of the scenario. From then on, they run first. */
  readonly keepsSeeds: boolean;
};

const bugNames = [...new Set([...scenarios.values()].flatMap(({ bugs }) => bugs))];

export const usage = `npm run sim -- [--scenario=raft|regions|locks|leases|all] [--seed=1] [--seeds=1] [--ticks=10000]
  --seed     first seed
  --seeds    number of seeds, on all cores
  --ticks    duration with faults, in virtual milliseconds; a quiet time follows
  --bug      a deliberate bug, which must be found: ${bugNames.join(', ')}
  --steady   locks: no membership changes, upgrades or lost disks; leases: no faults
  --seconds  stops after this time, even if seeds are left
  --keep     adds failing seeds to tools/sim/seeds`;

export function parseOptions(args: readonly string[]): Result<Options, string> {
  let values: Readonly<Record<string, string | boolean | undefined>>;
  try {
    ({ values } = parseArgs({
      args: [...args],
      options: {
        scenario: { type: 'string', default: 'all' },
        seed: { type: 'string', default: '1' },
        seeds: { type: 'string', default: '1' },
        ticks: { type: 'string', default: '10000' },
        seconds: { type: 'string' },
        bug: { type: 'string' },
        steady: { type: 'boolean', default: false },
        keep: { type: 'boolean', default: false },
      },
    }));
  } catch (error) {
    return fail(getErrorMessage(error));
  }
  const name = String(values['scenario']);
  const chosen = name === 'all' ? [...scenarios.values()] : [scenarios.get(name)];
  const known = chosen.filter((scenario) => scenario !== undefined);
  if (known.length === 0) return fail(`--scenario=${name} is not known`);
  const bug = bugNames.find((each) => each === values['bug']);
  if (values['bug'] !== undefined && bug === undefined)
    return fail(`--bug=${values['bug']} is not known`);
  const numbers = ['seed', 'seeds', 'ticks', 'seconds'].map((each) => values[each] ?? '1');
  if (!numbers.every((each) => /^[1-9]\d{0,8}$/.test(String(each)))) {
    return fail('--seed, --seeds, --ticks and --seconds must be whole numbers from 1 to 999999999');
  }
  const { seconds } = values;
  return ok({
    scenarios: known,
    firstSeed: Number(values['seed']),
    seedsCount: Number(values['seeds']),
    ticks: Number(values['ticks']),
    bugs: bug === undefined ? {} : { [bug]: true },
    isSteady: values['steady'] === true,
    secondsMax: seconds === undefined ? null : Number(seconds),
    keepsSeeds: values['keep'] === true,
  });
}
