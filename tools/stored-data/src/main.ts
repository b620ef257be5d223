/** `main.ts COMMIT [PART…]` writes fixtures with the code of that commit. See README.md. */
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { installCommit, isCommit, temporaryFolder } from '@windlass/testkit';
import { writeCli } from './cli/write-cli.ts';
import { fixturesFolder, type Job } from './fixtures.ts';
import { writeLeases } from './leases/write-leases.ts';
import { writeLocks } from './locks/write-locks.ts';
import { writeTables } from './tables/write-tables.ts';

const repository = resolve(import.meta.dirname, '../../..');
const writers: Readonly<Record<string, (job: Job) => Promise<void>>> = {
  tables: writeTables,
  locks: writeLocks,
  leases: writeLeases,
  cli: writeCli,
};

const [commit = '', ...named] = process.argv.slice(2);
const parts = Object.keys(writers);
if (!(await isCommit(repository, commit)) || named.some((part) => !parts.includes(part))) {
  console.error(`usage: main.ts COMMIT [${parts.join('|')}]…`);
  process.exit(2);
}

const folder = temporaryFolder().path;
const checkout = join(folder, 'checkout');
console.log(`Installing ${commit}`);
await installCommit(repository, commit, checkout);
for (const part of named.length > 0 ? named : parts) {
  console.log(`Writing ${part}`);
  const job = { checkout, work: join(folder, part), output: join(fixturesFolder, commit) };
  for (const each of [job.work, job.output]) mkdirSync(each, { recursive: true });
  await writers[part]?.(job);
}
// testkit then stops the servers, and deletes the folder.
process.exit(0);
