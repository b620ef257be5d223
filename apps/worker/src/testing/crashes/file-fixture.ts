/**
 * A user who applies files, for the crash tests of check-files.ts. Each file has three deployments:
 * `web` waits for the release of `api`, and `gateway` waits until `web` is healthy. The tests of the
 * API cover how it accepts a file and plans these waits.
 */
import { newUuid } from '@windlass/base';
import {
  applyMergePatch,
  type DeploymentEntry,
  type DeploymentSpec,
  operationChange,
  type Prerequisite,
} from '@windlass/deployment-model';
import { recordFile } from '@windlass/deployment-store';
import type { Postgres } from '@windlass/postgres';
import { accept, actor, requestChange } from '../worker-fixture.ts';
import { type DeploymentFixture, deploymentFixture } from './deployment-fixture.ts';
import type { Action } from './scripts.ts';
import type { VirtualTime } from './virtual-time.ts';

const names = ['api', 'web', 'gateway'] as const;
type Name = (typeof names)[number];

/** The tag of each deployment's image. workload-controllers.ts has the tags that cause a failure. */
type Tags = Readonly<Record<Name, string>>;

/** What must have happened before an image may reach the cluster. Null: it never may. */
type Condition = { readonly image: string; readonly until: Prerequisite['until'] } | null;

export type FileFixture = DeploymentFixture & {
  readonly postgres: Postgres;
  /** By the image of each revision that has waited. */
  readonly conditions: Map<string, Condition>;
  /** The images of the last file. Null if a scale has cancelled a part of it. */
  lastImages: readonly string[] | null;
  /** By the deployment's name, once it was scaled. */
  readonly replicas: Map<string, number>;
};

const namespace = 'default';
const dayMs = 86_400_000;

const prerequisites: Readonly<Record<Name, (Prerequisite & { readonly name: Name }) | null>> = {
  api: null,
  web: { index: 0, kind: 'deployment', name: 'api', until: 'applied', reason: 'release' },
  gateway: { index: 1, kind: 'deployment', name: 'web', until: 'healthy', reason: 'dependsOn' },
};

export async function fileFixture(time: VirtualTime): Promise<FileFixture> {
  return {
    ...(await deploymentFixture(time)),
    postgres: time.postgres,
    conditions: new Map(),
    lastImages: null,
    replicas: new Map(),
  };
}

/** Creates the deployments without a file, and without a release command. */
export async function createDeployments({ requests }: FileFixture): Promise<boolean> {
  for (const name of names) await accept(requests, namespace, name, { image: `${name}:1` });
  return true;
}

/** An update outside any file. */
export function update(name: Name, tag: string): Action<FileFixture> {
  return async (fixture) => {
    await writeRevision(fixture, name, { image: `${name}:${tag}` });
    return true;
  };
}

export function scale(name: Name, replicas: number): Action<FileFixture> {
  return async (fixture) => {
    const newest = await findNewest(fixture, name);
    const { kind } = await requestChange(fixture.requests, name, 'SCALE', (current) =>
      operationChange('SCALE', current, { replicas }),
    );
    if (kind !== 'accepted') return false;
    if (newest?.isWaiting) {
      fixture.conditions.set(newest.image, null);
      fixture.lastImages = null;
    }
    fixture.replicas.set(name, replicas);
    return true;
  };
}

/** No worker runs during an action, so it needs no single transaction, unlike the API. */
export function applyFile(tags: Tags, waitLimitMs = dayMs): Action<FileFixture> {
  return async (fixture) => {
    const written = [];
    for (const name of names) written.push(await writeDocument(fixture, name, tags));
    const count = await fixture.postgres.prisma.file.count();
    const file = {
      id: newUuid(),
      userId: actor.userId,
      idempotencyKey: `file-${count + 1}`,
      payloadHash: '',
      documents: written.map(({ entry }) => entry),
      leftovers: [],
      checked: true,
    };
    const takenOver = written.filter((each) => each.isTakenOver).map(({ entry }) => entry.index);
    const details = { waitLimitMs, takenOver, sources: new Map(), acceptedRisk: null };
    await fixture.requests.transaction((tx) => recordFile(tx, file, details));
    fixture.lastImages = names.map((name) => `${name}:${tags[name]}`);
    return true;
  };
}

/** Like the API, it keeps a revision that has the same spec, and takes it over if it waits. */
async function writeDocument(fixture: FileFixture, name: Name, tags: Tags) {
  const image = `${name}:${tags[name]}`;
  const newest = await findNewest(fixture, name);
  const kept = newest?.image === image && newest.status !== 'FAILURE' ? newest : null;
  const changed = kept === null;
  const isTakenOver = kept?.isWaiting ?? false;
  const { request, revision } = kept ?? (await writeRevision(fixture, name, toSpec(name, image)));

  if (changed && newest?.isWaiting) fixture.conditions.set(newest.image, null);
  const prerequisite = changed || isTakenOver ? prerequisites[name] : null;
  if (prerequisite !== null) {
    const awaited = `${prerequisite.name}:${tags[prerequisite.name]}`;
    fixture.conditions.set(image, { image: awaited, until: prerequisite.until });
  }
  const entry: DeploymentEntry = {
    kind: 'deployment',
    index: names.indexOf(name),
    name,
    namespace,
    changed,
    request,
    revision,
    firstRevision: changed ? revision : null,
    waitsFor: prerequisite === null ? [] : [prerequisite],
  };
  return { entry, isTakenOver };
}

/** The ConfigMap of its files names the image too, so an early write of either object shows. */
function toSpec(name: Name, image: string): Partial<DeploymentSpec> {
  const files = [{ path: '/etc/version', content: image }];
  return name === 'api' ? { image, release: { command: ['migrate'] } } : { image, files };
}

async function writeRevision(fixture: FileFixture, name: Name, patch: Partial<DeploymentSpec>) {
  if ((await findNewest(fixture, name)) === null) {
    const { id, revision } = await accept(fixture.requests, namespace, name, patch);
    return { request: id, revision };
  }
  const outcome = await requestChange(fixture.requests, name, 'UPDATE', (current) => ({
    spec: applyMergePatch(current, patch) as DeploymentSpec,
    patch,
  }));
  if (outcome.kind !== 'accepted') throw new Error(`the update is ${outcome.kind}`);
  return { request: outcome.request.id, revision: outcome.request.revision };
}

type RevisionRow = {
  readonly name: string;
  readonly request: string;
  readonly revision: number;
  readonly image: string;
  readonly status: string;
  readonly errorCode: string | null;
  readonly isWaiting: boolean;
};

/** By name, with the oldest revision first. */
export function listRevisions({ postgres }: FileFixture): Promise<readonly RevisionRow[]> {
  return postgres.prisma.$queryRaw<RevisionRow[]>`
    SELECT identifier AS name, request_id AS request, revision::int, spec ->> 'image' AS image,
           status, error_code AS "errorCode",
           status = 'OPEN' AND waits_for IS NOT NULL AS "isWaiting"
      FROM revisions ORDER BY identifier, revision`;
}

async function findNewest(fixture: FileFixture, name: Name): Promise<RevisionRow | null> {
  const revisions = await listRevisions(fixture);
  return revisions.findLast((each) => each.name === name) ?? null;
}
