/**
 * `make soak MINUTES=60`: runs all apps under steady work, and fails if anything keeps growing.
 * Read next: soak.ts, measure.ts, growth.ts.
 */
import { cpSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { getErrorMessage, required } from '@windlass/base';
import { startTokenIssuer, type TokenIssuer, temporaryFolder } from '@windlass/testkit';
import { createFleet } from '../fleet/fleet.ts';
import { connectLoad } from '../fleet/load.ts';
import { type Member, members } from '../fleet/members.ts';
import { startServers } from '../fleet/servers.ts';
import { formatClock } from '../nemesis.ts';
import { violationLines } from '../report.ts';
import { migrate, readVersion } from '../upgrade/versions.ts';
import type { Violation } from '../workloads/workload.ts';
import { findTrend } from './growth.ts';
import { audience } from './login.ts';
import { drawTrends, formatTrends } from './report.ts';
import { shortenIntervals } from './short-intervals.ts';
import { runSoak } from './soak.ts';
import { createTeam, startEchoServer } from './team.ts';

const exitCodes = { ok: 0, violations: 1, usage: 2 } as const;
/** A slope needs several rounds. Only a run of at least `default` replaces the published chart. */
const minutesLimits = { min: 5, default: 60, max: 10_080 };
const repository = resolve(import.meta.dirname, '../../../..');
const preload = new URL('probe.ts', import.meta.url);
const adminToken = 'the-token-of-the-soak-test';

// When this process exits, even after Ctrl-C, testkit stops its children and deletes the folder.
process.exit(await main());

async function main(): Promise<number> {
  const { min, max } = minutesLimits;
  const minutes = Number(process.argv[2] ?? minutesLimits.default);
  if (!(minutes >= min && minutes <= max)) {
    console.log(`MINUTES=${process.argv[2]} is not a number from ${min} to ${max}.`);
    return exitCodes.usage;
  }
  const data = temporaryFolder().path;
  const logs = join(data, 'logs');
  mkdirSync(logs);
  const results = mkdtempSync(join(tmpdir(), 'windlass-soak-'));
  const violations = await soak(minutes, data, logs, results).catch((error): Violation[] => [
    { rule: 'failed', subject: 'soak', detail: getErrorMessage(error), fields: {} },
  ]);
  // Also after a success, because growth within the tolerance can still need an explanation.
  cpSync(logs, results, { recursive: true });
  if (violations.length === 0) return exitCodes.ok;
  for (const line of violationLines(violations, results)) console.log(line);
  return exitCodes.violations;
}

async function soak(minutes: number, data: string, logs: string, results: string) {
  const log = (line: string) => console.log(`${formatClock(performance.now())} ${line}`);
  log(`starting the servers and apps in ${data}`);
  const kwokObjects = await startEchoServer();
  const [servers, issuer] = await Promise.all([
    startServers(data, logs, kwokObjects),
    startTokenIssuer(),
  ]);
  await migrate(readVersion(repository), servers.databaseUrl);
  const sourcesFile = join(data, 'sources.json');
  const sources = [...shortenIntervals()].map(([path, text]) => [pathToFileURL(path), text]);
  writeFileSync(sourcesFile, JSON.stringify(Object.fromEntries(sources)));
  const getSettings = (member: Member) => ({
    ...buildSettings(member, issuer, fleet.lockAddresses),
    SOURCES_FILE: sourcesFile,
    NODE_OPTIONS: `--expose-gc --heapsnapshot-signal=SIGWINCH --diagnostic-dir=${results}`,
  });
  const fleet = await createFleet({ servers, data, logs, preload, getSettings });
  await Promise.all(members.map((member) => fleet.replace(member, repository)));
  // The single pod needs tokens, so the nemesis's workloads don't use it.
  const addresses = { ...fleet, apiUrls: fleet.apiUrls.slice(0, 1) };
  const load = await connectLoad(servers, addresses, join(logs, 'nemesis.log'));
  const api = { apiUrl: required(fleet.apiUrls.at(-1), "the single pod's API"), issuer };
  await createTeam(load.kube, api);
  const seriesFile = join(results, 'series.json');
  log(`the measurements go to ${seriesFile}`);
  const run = await runSoak({ minutes, servers, fleet, load, api, data, seriesFile, log });
  const trends = run.series.map((series) => findTrend(series, run.minutes));
  for (const line of formatTrends(trends)) console.log(`  ${line}`);
  const isComplete = run.minutes >= minutesLimits.default;
  const chart = join(isComplete ? join(repository, 'docs/images') : results, 'soak.svg');
  writeFileSync(chart, drawTrends(trends, run.minutes));
  log(`the chart is ${chart}`);
  const growing = trends.filter(({ isGrowing }) => isGrowing);
  return [
    ...run.violations,
    ...growing.map(({ subject, measure, perHour, points }) => {
      const detail = `${measure}: ${Math.round(perHour)} more per hour`;
      return { rule: 'grows', subject, detail, fields: { last: points.at(-1)?.value } };
    }),
  ];
}

function buildSettings({ app }: Member, issuer: TokenIssuer, lockAddresses: readonly string[]) {
  if (app === 'lockmgr-node') return { ...issuer.env, ADMIN_TOKEN: adminToken };
  if (app !== 'single-pod') return { STATUS_SYNC_INTERVAL: '5' };
  const url = issuer.env['CLIENT_AUTH_OIDC_ISSUER'];
  return {
    AUTH_MODE: 'jwt',
    JWT_ISSUERS: JSON.stringify([{ url, audience, allowAllUsers: true }]),
    ADMIN_ROLE: 'admin',
    LOCKS_ADDRESS: lockAddresses.join(),
    LOCKS_TOKEN: adminToken,
  };
}
