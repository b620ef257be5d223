/** `npm run bench -- <name>` runs one benchmark. Without a name, it lists them. */
import { benchAccept } from './benches/accept.ts';
import { benchConsole } from './benches/console.ts';
import { benchDatabases } from './benches/databases.ts';
import { benchDeployments } from './benches/deployments.ts';
import { benchFailover } from './benches/failover.ts';
import { benchHeldLocks } from './benches/held-locks.ts';
import { benchLeases } from './benches/leases.ts';
import { benchLists } from './benches/lists.ts';
import { benchLocks } from './benches/locks.ts';
import { benchMemory } from './benches/memory.ts';
import { benchRegions } from './benches/regions.ts';
import { benchSync } from './benches/sync.ts';
import { printMachine } from './parts/report.ts';

const benches: Readonly<Record<string, (argv: readonly string[]) => Promise<void>>> = {
  accept: benchAccept,
  console: benchConsole,
  databases: benchDatabases,
  deployments: benchDeployments,
  failover: benchFailover,
  'held-locks': benchHeldLocks,
  leases: benchLeases,
  lists: benchLists,
  locks: benchLocks,
  memory: benchMemory,
  regions: benchRegions,
  sync: benchSync,
};

const name = process.argv[2] ?? '';
const bench = benches[name];
if (bench === undefined) {
  console.error(`usage: npm run bench -- <${Object.keys(benches).join('|')}>`);
  process.exit(2);
}
printMachine();
try {
  await bench(process.argv.slice(3));
} catch (error) {
  const { code = '', message = '' } = error as {
    readonly code?: string;
    readonly message?: string;
  };
  if (!code.startsWith('ERR_PARSE_ARGS')) throw error;
  console.error(`${message}; see tools/bench/README.md`);
  process.exit(2);
}
