/**
 * A file that the new API accepts while all workers are old. One deployment has a release command.
 * The two others wait for it: one that the old version has created, and a new one.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { deployments, findObject, type KubeClient } from '@windlass/kube';
import { eventually } from '@windlass/testkit';
import { type ApiRequest, createApi, getField } from '../workloads/api.ts';
import { queryOnce } from '../workloads/query.ts';
import type { Violation } from '../workloads/workload.ts';
import type { Version } from './check-versions.ts';

type Deps = { readonly kube: KubeClient; readonly apiUrl: string; readonly databaseUrl: string };

type WaitingRow = { readonly identifier: string; readonly leases: number };

const userId = 'file-author';
const namespace = 'default';
const fileKey = 'file-in-flight';
/** The simulated release command runs for as many seconds as the tag says. */
const release = { name: 'file-api', image: 'file-api:2-sleep-5' };
const existing = { name: 'file-web', image: 'file-web:2' };
const added = { name: 'file-gateway', image: 'file-gateway:2' };
const waiting = [existing, added];
const documents = [
  { name: release.name, body: { image: release.image, release: { command: ['migrate'] } } },
  { name: existing.name, body: { image: existing.image } },
  { name: added.name, body: { image: added.image }, dependsOn: [existing.name] },
].map((document) => ({ kind: 'deployment', ...document }));

/** A few rollouts in a row, on a machine that also runs the load. */
const deadlineMs = 120_000;
const pollMs = 500;
/** Several rounds of the old workers' sweepers. */
const sweepsMs = 5_000;

const waitingText = `
SELECT identifier, leases FROM revisions WHERE status = 'OPEN' AND waits_for IS NOT NULL`;

/** Whether the workers of this version start waiting revisions. */
export function supportsFiles({ migrations }: Version): boolean {
  return migrations.some((name) => name.endsWith('_waiting_revisions'));
}

/** Call it while the old API runs. */
export async function createExistingDeployment(deps: Deps): Promise<void> {
  const body = { identifier: existing.name, image: 'file-web:1' };
  await send(deps, {
    method: 'POST',
    path: '/deployments/requests/create',
    key: randomUUID(),
    body,
  });
  await eventually(async () => (await readImage(deps, existing.name)) === body.image, {
    deadlineMs,
  });
}

/** Applies the file, and watches the cluster until an old worker has applied the release. */
export async function applyFile(deps: Deps): Promise<readonly Violation[]> {
  await send(deps, { method: 'POST', path: '/files', key: fileKey, body: { documents } });
  const endMs = performance.now() + deadlineMs;
  while (performance.now() < endMs) {
    // In this order, a deployment that follows the release between the two reads isn't early.
    const early = await listRolledOut(deps);
    if ((await readImage(deps, release.name)) === release.image) return [];
    if (early.length > 0)
      return early.map((name) => toViolation('early', name, 'it has not waited for the release'));
    await sleep(pollMs);
  }
  const detail = 'no old worker has applied the release';
  return [toViolation('stuck', release.name, detail, { file: await readFile(deps) })];
}

/** Workers that don't support files must not even lease a waiting revision. */
export async function checkStillWaiting(deps: Deps): Promise<readonly Violation[]> {
  await sleep(sweepsMs);
  const rows = await listWaiting(deps);
  const rolledOut = await listRolledOut(deps);
  const isUntouched = (name: string) =>
    rows.some(({ identifier, leases }) => identifier === name && leases === 0) &&
    !rolledOut.includes(name);
  const detail = 'an old worker has taken its waiting revision';
  return waiting
    .filter(({ name }) => !isUntouched(name))
    .map(({ name }) => toViolation('early', name, detail, { rows, rolledOut }));
}

/** Call it once a new worker runs. */
export async function awaitFile(deps: Deps): Promise<readonly Violation[]> {
  const endMs = performance.now() + deadlineMs;
  let file = await readFile(deps);
  while (getField(file, 'state') === 'progressing' && performance.now() < endMs) {
    await sleep(pollMs);
    file = await readFile(deps);
  }
  if (getField(file, 'state') !== 'succeeded')
    return [toViolation('stuck', fileKey, 'the file has not succeeded', { file })];
  const rolledOut = await listRolledOut(deps);
  return waiting
    .filter(({ name }) => !rolledOut.includes(name))
    .map(({ name }) => toViolation('lost', name, "the cluster lacks the file's image", { file }));
}

/** After a downgrade, no worker might end a wait. */
export async function checkNothingWaits(deps: Deps): Promise<readonly Violation[]> {
  const rows = await listWaiting(deps);
  const detail = 'a revision still waits before the rollback';
  return rows.map(({ identifier }) => toViolation('stuck', identifier, detail));
}

async function listWaiting({ databaseUrl }: Deps): Promise<readonly WaitingRow[]> {
  const [rows = []] = await queryOnce<WaitingRow>(databaseUrl, [[waitingText, []]]);
  return rows;
}

/** The names of the waiting deployments that have the file's image in the cluster. */
async function listRolledOut(deps: Deps): Promise<readonly string[]> {
  const names: string[] = [];
  for (const { name, image } of waiting) {
    if ((await readImage(deps, name)) === image) names.push(name);
  }
  return names;
}

async function readImage({ kube }: Deps, name: string): Promise<string | undefined> {
  const live = await findObject(kube, deployments, { namespace, name });
  return live?.spec?.template.spec?.containers[0]?.image;
}

function readFile(deps: Deps): Promise<unknown> {
  return send(deps, { method: 'GET', path: `/files/${fileKey}`, key: null, body: null });
}

/** @throws Error if the request is rejected */
async function send({ apiUrl }: Deps, request: Omit<ApiRequest, 'userId'>): Promise<unknown> {
  const label = `${request.method} ${request.path}`;
  const signal = AbortSignal.timeout(deadlineMs);
  const response = await createApi([apiUrl]).sendWithRetries({ ...request, userId }, signal);
  const { status, body } = required(response, `a response to ${label}`);
  if (status >= 300) throw new Error(`${label} returned ${status}: ${JSON.stringify(body)}`);
  return body;
}

function toViolation(rule: string, subject: string, detail: string, fields = {}): Violation {
  return { rule, subject, detail, fields };
}
