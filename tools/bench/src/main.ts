/** `npm run bench -- <name>` runs one benchmark. Without a name, it lists them. */

import { isCommit } from '@windlass/testkit';
import { benchAgainst, buildServers } from './against.ts';
import { benchAccept } from './benches/accept.ts';
import { benchConsole } from './benches/console.ts';
import { benchDatabases } from './benches/databases.ts';
import { benchDeployments } from './benches/deployments.ts';
import { benchFailover } from './benches/failover.ts';
import { benchFairness } from './benches/fairness.ts';
import { benchFiles } from './benches/files.ts';
import { benchGrowth } from './benches/growth.ts';
import { benchHeldLocks } from './benches/held-locks.ts';
import { benchLeases } from './benches/leases.ts';
import { benchLists } from './benches/lists.ts';
import { benchLocks } from './benches/locks.ts';
import { benchMemory } from './benches/memory.ts';
import { benchNoise } from './benches/noise.ts';
import { benchRegions } from './benches/regions.ts';
import { benchRollout } from './benches/rollout.ts';
import { benchSpecs } from './benches/specs.ts';
import { benchSync } from './benches/sync.ts';
import { benchWorkers } from './benches/workers.ts';
import { UsageError } from './parts/bench-options.ts';
import { repository } from './parts/image.ts';
import { printMachine } from './parts/report.ts';
import { publish } from './publish.ts';

const benches: Readonly<Record<string, (argv: readonly string[]) => Promise<void>>> = {
  accept: benchAccept,
  all: publish,
  console: benchConsole,
  databases: benchDatabases,
  deployments: benchDeployments,
  failover: benchFailover,
  fairness: benchFairness,
  files: benchFiles,
  growth: benchGrowth,
  'held-locks': benchHeldLocks,
  leases: benchLeases,
  lists: benchLists,
  locks: benchLocks,
  memory: benchMemory,
  noise: benchNoise,
  regions: benchRegions,
  rollout: benchRollout,
  specs: benchSpecs,
  sync: benchSync,
  workers: benchWorkers,
};

const flag = '--against=';
const given = process.argv.slice(2);
const commit = given.find((each) => each.startsWith(flag))?.slice(flag.length);
const [name = '', ...options] = given.filter((each) => !each.startsWith(flag));
const bench = benches[name];
try {
  if (bench === undefined) {
    throw new UsageError(
      `usage: npm run bench -- <${Object.keys(benches).join('|')}> [${flag}COMMIT]`,
    );
  }
  // Without `--`, npm takes the option for one of its own.
  if (options.includes('--against') || 'npm_config_against' in process.env) {
    throw new UsageError(`usage: npm run bench -- ${name} ${flag}COMMIT`);
  }
  if (commit !== undefined && !(await isCommit(repository, commit))) {
    throw new UsageError(`${flag}COMMIT needs a commit, branch or tag of this repository`);
  }
  if (bench.length === 0 && options.length > 0) {
    throw new UsageError(`${name} has no option except ${flag}COMMIT`);
  }
  printMachine();
  await buildServers(repository);
  await (commit === undefined ? bench(options) : benchAgainst(commit, [name, ...options]));
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  process.exit(2);
}
