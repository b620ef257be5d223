/** Check 18: a file is one release. The steps of documents.ts and file-quotas.ts share these checks. */
import type { Schemas } from '@windlass/api-client';
import { required } from '@windlass/base';
import type { Deployment } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import { expect } from 'vitest';
import { readReported, soon, type World, windlass } from './checks.ts';
import { list } from './objects.ts';
import { readNewest } from './verdicts.ts';

export type DeploymentItem = {
  readonly deployment: string;
  readonly image: string;
  readonly dependsOn?: readonly string[] | undefined;
  readonly release?: { readonly command: readonly string[] } | undefined;
};
export type Item = DeploymentItem | { readonly database: string };
/** The documents in the order of their waits. */
export type Plan = Schemas['FileDryRun']['documents'];
/** By the deployment's name. */
export type Images = ReadonlyMap<string | undefined, string | undefined>;

/** Simulated Jobs exit with the code in their command. */
export const releases = {
  works: { command: ['migrate'] },
  fails: { command: ['sh', '-c', 'exit 1'] },
};

export const runFile = (world: World, line: string, ...items: readonly object[]) =>
  windlass(world, line, JSON.stringify({ items }));

export const hasFailingRelease = ({ release }: DeploymentItem) => release === releases.fails;

/** Drops a dependency on the app itself, or on one that the file lacks. */
export function listDependencies(
  { name, dependsOn }: { readonly name: string; readonly dependsOn?: string | undefined },
  apps: readonly { readonly name: string }[],
): string[] {
  return apps.flatMap((each) => (each.name === dependsOn && each.name !== name ? each.name : []));
}

export function hasCycle(deployments: readonly DeploymentItem[]): boolean {
  const findBefore = (name: string) =>
    deployments.find(({ deployment }) => deployment === name)?.dependsOn ?? [];
  return deployments.some(({ deployment }) =>
    listReachable(findBefore(deployment), findBefore).has(deployment),
  );
}

function listReachable<Node>(first: readonly Node[], findNext: (node: Node) => readonly Node[]) {
  const found = new Set(first);
  for (const each of found) for (const next of findNext(each)) found.add(next);
  return found;
}

/** Uses the API, because the command line doesn't show the order of a rejected file. */
export function readPlan({ url, namespace }: World, items: readonly Item[]): Promise<Plan> {
  const documents = items.map((item) => {
    if ('database' in item) {
      const { database, ...body } = item;
      return { kind: 'database', name: `${database}.${namespace}`, body };
    }
    const { deployment, dependsOn, ...body } = item;
    return { kind: 'deployment', name: `${deployment}.${namespace}`, body, dependsOn };
  });
  const headers = { 'x-user-id': 'ada', 'content-type': 'application/json' };
  const init = { method: 'POST', headers, body: JSON.stringify({ documents }) };
  return eventually(async (): Promise<Plan> => {
    const response = await fetch(`${url}/api/v1/files?dryRun=server`, init);
    if (!response.ok) throw new Error(await response.text());
    return JSON.parse(await response.text()).documents;
  }, soon);
}

export async function readImages(world: World): Promise<Images> {
  const all = await list<Deployment>(world, 'deployments');
  return new Map(
    all.map(({ metadata, spec }) => [metadata.name, spec?.template.spec?.containers[0]?.image]),
  );
}

/** The statuses of each deployment's revisions. */
export function readHistories(world: World, names: readonly string[]): Promise<string[][]> {
  return Promise.all(
    names.map(async (name) => {
      const { items = [] } = await readReported({ ...world, name }, '/history');
      return items.map(({ status }: Schemas['Revision']) => status);
    }),
  );
}

/** After a failure, the documents that don't wait for it continue without the command. */
export async function expectNoOpenRevisions(world: World, deployments: readonly DeploymentItem[]) {
  const names = deployments.map(({ deployment }) => deployment);
  await eventually(async () => {
    const statuses = (await readHistories(world, names)).flat();
    expect(statuses, 'check 18: no revision of an accepted file keeps waiting').not.toContain(
      'OPEN',
    );
  }, soon);
}

/** For a file that has succeeded, and has given all its deployments a new image. */
export async function expectWholeFile(world: World, deployments: readonly DeploymentItem[]) {
  await expectNoOpenRevisions(world, deployments);
  const images = await readImages(world);
  const readEnd = async (name: string) =>
    Date.parse(required((await readNewest({ ...world, name }))?.endedAt, 'the end of a revision'));
  for (const { deployment, image, dependsOn = [] } of deployments) {
    expect(images.get(deployment), `check 1: the image of ${deployment}`).toBe(image);
    for (const other of dependsOn) {
      expect(
        await readEnd(deployment),
        `check 18: ${deployment} is applied after ${other}`,
      ).toBeGreaterThan(await readEnd(other));
    }
  }
}

/**
 * For a file whose release has failed. A running deployment without a release may only have changed
 * if the dry run has said that a failing release waits for it.
 */
export async function expectHeldBack(
  world: World,
  items: readonly Item[],
  plan: Plan,
  before: Images,
) {
  const deployments = items.filter((item) => 'deployment' in item);
  await expectNoOpenRevisions(world, deployments);
  const findWaits = (index: number) =>
    plan.find((each) => each.index === index)?.waitsFor.map((each) => each.index) ?? [];
  const failing = deployments.filter(hasFailingRelease);
  const awaited = listReachable(
    failing.map((each) => items.indexOf(each)),
    findWaits,
  );
  const images = await readImages(world);
  for (const each of deployments) {
    const { deployment, release, dependsOn = [] } = each;
    const needsFailed = failing.some((other) => dependsOn.includes(other.deployment));
    const isBystander =
      before.has(deployment) && release === undefined && !awaited.has(items.indexOf(each));
    if (!(hasFailingRelease(each) || needsFailed || isBystander)) continue;
    expect(
      images.get(deployment),
      `check 18: a failed release leaves ${deployment} as it was`,
    ).toBe(before.get(deployment));
  }
}
