/** Runs the steps of the plan while the clients work, and then runs the checks of the nemesis. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import type { KubeClient } from '@windlass/kube';
import type { Fleet } from '../fleet/fleet.ts';
import { members } from '../fleet/members.ts';
import { settle } from '../nemesis.ts';
import { combineWorkloads } from '../workloads/combine.ts';
import { queryOnce } from '../workloads/query.ts';
import type { CountedWorkload, Violation } from '../workloads/workload.ts';
import { checkVersions, type Version } from './check-versions.ts';
import {
  applyFile,
  awaitFile,
  checkNothingWaits,
  checkStillWaiting,
  createExistingDeployment,
  supportsFiles,
} from './file-in-flight.ts';
import { checkOldDeployments, createOldDeployments } from './old-deployments.ts';
import { type Age, planSteps, type Step } from './plan.ts';
import { migrate } from './versions.ts';

export type Upgrade = {
  readonly versions: Readonly<Record<Age, Version>>;
  readonly databaseUrl: string;
  readonly kube: KubeClient;
  /** All members run the old version. */
  readonly fleet: Fleet;
  readonly workloads: readonly CountedWorkload[];
  readonly log: (line: string) => void;
};

/** A request needs a few seconds, or the time of a failover. */
const requestsDeadlineMs = 90_000;
/** Also the shortest time between two steps. */
const pollMs = 2_000;
const settleMs = 300_000;
const appliedText = `
SELECT migration_name AS name FROM _prisma_migrations
 WHERE finished_at IS NOT NULL AND rolled_back_at IS NULL`;

/** Stops at the first step that fails. */
export async function runUpgrade(upgrade: Upgrade): Promise<readonly Violation[]> {
  const { fleet, log, workloads } = upgrade;
  const deps = toClientDeps(upgrade);
  await createExistingDeployment(deps);
  const oldDeployments = await createOldDeployments(deps);
  log(`the old version has adopted or created ${oldDeployments.length} deployments`);
  log('requests that were accepted and completed after each step:');
  const workload = combineWorkloads(workloads);
  await workload.start();
  for (const step of planSteps()) {
    await act(step, upgrade);
    const stalled = await awaitRequests(step, upgrade);
    const violations = [...fleet.crashes(), ...stalled, ...(await wrongVersions(step, upgrade))];
    violations.push(...(await continueFile(step, upgrade)));
    if (step.upgraded.length === members.length) {
      violations.push(...(await checkNothingWaits(deps)));
      violations.push(...(await checkOldDeployments(deps, oldDeployments)));
      log(`the new version has changed the ${oldDeployments.length} deployments of the old one`);
    }
    if (violations.length > 0) return violations;
  }
  await workload.stop();
  const { signal } = new AbortController();
  const { violations } = await settle({ workload, settleMs, signal }, log);
  return [...fleet.crashes(), ...violations];
}

/** The first API is that of the member `api`, which is upgraded before any worker. */
function toClientDeps({ databaseUrl, fleet, kube }: Upgrade) {
  return { databaseUrl, kube, apiUrl: required(fleet.apiUrls[0], 'an API') };
}

/** The new API accepts a file, which is in flight until a worker that supports files runs. */
async function continueFile({ action }: Step, upgrade: Upgrade): Promise<readonly Violation[]> {
  if (action.kind !== 'replace' || action.age !== 'new') return [];
  const { log, versions } = upgrade;
  const deps = toClientDeps(upgrade);
  if (action.member.name === 'api') {
    log('applying a file, whose release runs on the old workers');
    const violations = await applyFile(deps);
    if (violations.length > 0 || supportsFiles(versions.old)) return violations;
    log('checking that the old workers leave its waiting revisions alone');
    return checkStillWaiting(deps);
  }
  if (action.member.name === 'worker') {
    log('waiting for the file to succeed');
    return awaitFile(deps);
  }
  return [];
}

async function act({ action }: Step, { databaseUrl, fleet, versions }: Upgrade): Promise<void> {
  switch (action.kind) {
    case 'none':
      return;
    case 'migrate':
      return migrate(versions.new, databaseUrl);
    case 'replace':
      return fleet.replace(action.member, versions[action.age].folder);
    default:
      return action satisfies never;
  }
}

/**
 * Waits until each workload has had a new request accepted and completed. Otherwise, apps that
 * reject everything would lose nothing, and pass.
 */
async function awaitRequests(step: Step, { log, workloads }: Upgrade): Promise<Violation[]> {
  const counters = workloads.map(({ countFromNow, name }) => ({ name, read: countFromNow() }));
  const endMs = performance.now() + requestsDeadlineMs;
  for (;;) {
    await sleep(pollMs);
    const counts = await Promise.all(
      counters.map(async ({ name, read }) => ({ name, count: await read() })),
    );
    const behind = counts.filter(({ count }) => count === 0);
    if (behind.length > 0 && performance.now() < endMs) continue;
    log(`${step.name}: ${counts.map(({ count, name }) => `${name} ${count}`).join(', ')}`);
    return behind.map(({ name }) => ({
      rule: 'stalled',
      subject: name,
      detail: `no new request has succeeded in ${requestsDeadlineMs / 1_000} s`,
      fields: { step: step.name },
    }));
  }
}

/** What list-modules.ts has written for each member. */
function readModules({ list }: Fleet) {
  const read = (file: string) => readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return new Map(list().map(({ name, reportFile }) => [name, read(reportFile)]));
}

async function wrongVersions(step: Step, { databaseUrl, fleet, versions }: Upgrade) {
  const [rows = []] = await queryOnce<{ name: string }>(databaseUrl, [[appliedText, []]]);
  const migrations = rows.map(({ name }) => name).toSorted();
  return checkVersions(step, versions, { migrations, modules: readModules(fleet) });
}
