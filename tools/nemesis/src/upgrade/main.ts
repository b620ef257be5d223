/**
 * `make test-upgrade FROM=<tag or commit>`: upgrades that version to this checkout under load, and
 * rolls back. Read next: plan.ts, upgrade.ts.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { formatTable, seededRandom } from '@windlass/base';
import { installCommit, isCommit, temporaryFolder } from '@windlass/testkit';
import { findBaseline } from '@windlass/tool-check/baseline';
import { createFleet } from '../fleet/fleet.ts';
import { connectLoad } from '../fleet/load.ts';
import { members } from '../fleet/members.ts';
import { startServers } from '../fleet/servers.ts';
import { formatClock } from '../nemesis.ts';
import { violationLines } from '../report.ts';
import { combineWorkloads } from '../workloads/combine.ts';
import type { Violation } from '../workloads/workload.ts';
import { runUpgrade } from './upgrade.ts';
import { migrate, readVersion } from './versions.ts';

const exitCodes = { ok: 0, violations: 1, usage: 2 } as const;
const seed = 42;
/** With more, database operations queue up and delay each step. */
const rates = { deployments: 3, databases: 0.6 };
const preload = new URL('list-modules.ts', import.meta.url);
const repository = resolve(import.meta.dirname, '../../../..');

// When this process exits, even after Ctrl-C, testkit stops its children and deletes the folder.
process.exit(await main());

async function main(): Promise<number> {
  if (!existsSync(join(repository, '.git'))) {
    print('`make test-upgrade` needs a Git clone, to get the old version.');
    return exitCodes.usage;
  }
  const from = process.argv[2] ?? findBaselineName();
  if (from === null) return exitCodes.usage;
  if (!(await isCommit(repository, from))) {
    print(`FROM=${from} is not a tag or commit. In a shallow clone, run: git fetch --unshallow`);
    return exitCodes.usage;
  }
  const data = temporaryFolder().path;
  const logs = join(data, 'logs');
  mkdirSync(logs);
  const violations = await upgradeFrom(from, data, logs).catch((error: unknown): Violation[] => {
    const detail = error instanceof Error ? error.message : String(error);
    return [{ rule: 'failed', subject: from, detail, fields: {} }];
  });
  if (violations.length === 0) return exitCodes.ok;
  const savedLogs = mkdtempSync(join(tmpdir(), 'windlass-upgrade-logs-'));
  cpSync(logs, savedLogs, { recursive: true });
  for (const line of violationLines(violations, savedLogs)) print(line);
  return exitCodes.violations;
}

function findBaselineName(): string | null {
  const baseline = findBaseline(repository);
  if (baseline.ok) return baseline.value.name;
  print(baseline.error);
  return null;
}

async function upgradeFrom(from: string, data: string, logs: string) {
  log(`installing ${from}`);
  const oldFolder = join(data, 'old');
  const [servers] = await Promise.all([
    startServers(data, logs),
    installCommit(repository, from, oldFolder),
  ]);
  const { databaseUrl } = servers;
  const versions = { old: readVersion(oldFolder), new: readVersion(repository) };
  const added = versions.new.migrations.filter((name) => !versions.old.migrations.includes(name));
  log(`starting ${from}; migrations since then: ${added.join(', ') || 'none'}`);
  await migrate(versions.old, databaseUrl);
  const fleet = await createFleet({ servers, data, logs, preload, getSettings: () => ({}) });
  await Promise.all(members.map((member) => fleet.replace(member, versions.old.folder)));
  const { kube, createWorkloads } = await connectLoad(servers, fleet, join(logs, 'nemesis.log'));
  const workloads = await createWorkloads({ runId: 'upgrade', rates, random: seededRandom(seed) });
  const violations = await runUpgrade({ versions, databaseUrl, kube, fleet, workloads, log });
  // After an early failure, the summary would be incomplete.
  if (violations.length > 0) return violations;
  const rows = await combineWorkloads(workloads).summary();
  for (const line of formatTable(rows.map(({ name, value }) => [name, value]))) print(`  ${line}`);
  return [];
}

function log(line: string): void {
  print(`${formatClock(performance.now())} ${line}`);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
