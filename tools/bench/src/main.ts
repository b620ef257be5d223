/** `npm run bench -- <name>` runs one benchmark. Without a name, it lists them. */

import { isCommit } from '@windlass/testkit';
import { benchAgainst, buildServers } from './against.ts';
import { benchAccept } from './benches/accept.ts';
import { benchConsole } from './benches/console.ts';
import { benchDatabases } from './benches/databases.ts';
import { benchDeployments } from './benches/deployments.ts';
import { benchFailover } from './benches/failover.ts';
import { benchGrowth } from './benches/growth.ts';
import { benchHeldLocks } from './benches/held-locks.ts';
import { benchLeases } from './benches/leases.ts';
import { benchLists } from './benches/lists.ts';
import { benchLocks } from './benches/locks.ts';
import { benchMemory } from './benches/memory.ts';
import { benchNoise } from './benches/noise.ts';
import { benchRegions } from './benches/regions.ts';
import { benchRollout } from './benches/rollout.ts';
import { benchSync } from './benches/sync.ts';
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
  growth: benchGrowth,
  'held-locks': benchHeldLocks,
  leases: benchLeases,
  lists: benchLists,
  locks: benchLocks,
  memory: benchMemory,
  noise: benchNoise,
  regions: benchRegions,
  rollout: benchRollout,
  sync: benchSync,
};

const flag = '--against=';
const given = process.argv.slice(2);
const commit = given.find((each) => each.startsWith(flag))?.slice(flag.length);
const [name = '', ...options] = given.filter((each) => !each.startsWith(flag));
const bench = benches[name];
if (bench === undefined) {
  console.error(`usage: npm run bench -- <${Object.keys(benches).join('|')}> [${flag}COMMIT]`);
  process.exit(2);
}
if (
  options.includes('--against') ||
  (commit !== undefined && !(await isCommit(repository, commit)))
) {
  console.error(`${flag}COMMIT needs a commit, branch or tag of this repository`);
  process.exit(2);
}
printMachine();
await buildServers(repository);
try {
  await (commit === undefined ? bench(options) : benchAgainst(commit, [name, ...options]));
} catch (error) {
  const { code = '', message = '' } = error as {
    readonly code?: string;
    readonly message?: string;
  };
  if (!code.startsWith('ERR_PARSE_ARGS')) throw error;
  console.error(`${message}; see tools/bench/README.md`);
  process.exit(2);
}
