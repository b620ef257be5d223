/** What users do with Windlass. */
import { isObject } from '@windlass/base';
import type { Deployment } from '@windlass/kube-types';
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import {
  apply,
  callApi,
  expectFacts,
  expectNoWrites,
  type Model,
  readReported,
  soon,
  toStep,
  type World,
  windlass,
} from './checks.ts';
import { anyFields, type Fact, type Fields, type File, toSpec } from './files.ts';
import { list, readComparable } from './objects.ts';

type Result = Awaited<ReturnType<typeof windlass>>;

/** Updates the model from what the user was told, and checks these facts. False after a failure. */
async function settle(
  model: Model,
  world: World,
  { code, stdout, stderr }: Result,
  file: File,
  facts?: readonly Fact[],
) {
  if (code !== 0 && model.hasQuota && stderr.includes('exceeded quota')) {
    model.previous = null;
    return false;
  }
  // Only a whole file repairs everything. Other changes must say what is still wrong.
  const isExcused = facts !== undefined && model.isDamaged && /was rolled out, but/.test(stderr);
  if (!isExcused) expect(`${code} ${stderr}`, 'check 4: no failure without a cause').toMatch(/^0 /);
  await expectFacts(world, file, facts);
  const [, revision] = /revision (\d+) is healthy/.exec(stdout) ?? [];
  if (revision !== undefined && !stdout.includes('unchanged') && !model.isDamaged) {
    const [newest] = (await readReported(world, '/history')).items;
    expect(newest.healthy, 'check 6: the history agrees').toBe(true);
    model.revisions.set(Number(revision), file);
  }
  if (JSON.stringify(file) !== JSON.stringify(model.file)) {
    const isNewImage = file.image === `shop:1.${model.counter}` && file.image !== model.file?.image;
    model.previous = isNewImage && model.hasWorked && !model.isDamaged ? model.file : null;
    model.hasWorked = revision !== undefined && !model.isDamaged;
  }
  model.file = file;
  return true;
}

const nextImage = (model: Model) => `shop:1.${++model.counter}`;

export async function applyFile(model: Model, world: World, file: File) {
  if (!(await settle(model, world, await apply(world, file), file))) return;
  model.isDamaged = false;
  await expectNoWrites(world, file);
}

export async function remove(world: World) {
  const { code, stderr } = await windlass(world, `delete ${world.name} --yes`);
  expect(`${code} ${stderr}`).toMatch(/^0 /);
  await eventually(async () => expect(await readComparable(world)).toEqual({ cronJobs: [] }), soon);
}

/** RFC 7396. */
function toPatch(before: unknown, after: unknown): unknown {
  if (!isObject(before) || !isObject(after)) return after ?? null;
  return Object.fromEntries(
    Object.keys({ ...before, ...after }).map((key) => [key, toPatch(before[key], after[key])]),
  );
}

const patched = [
  'env',
  'labels',
  'files',
  'service',
  'ingress',
  'autoscale',
  'disruptionBudget',
  'jobs',
] as const;

const patch = ([field, fields]: [(typeof patched)[number], Fields]) =>
  toStep(`PATCH ${field}: ${JSON.stringify(fields[field])}`, async (model, world, old) => {
    const file = { ...old, [field]: fields[field] };
    const [before, after] = [toSpec(old, world.name), toSpec(file, world.name)];
    const names = field === 'service' ? ([field, 'ingress'] as const) : [field];
    const body = Object.fromEntries(
      names.map((name) => [name, toPatch(before[name], after[name])]),
    );
    const { requestId } = await readReported(world);
    const response = await callApi(world, `requests/${requestId}?wait=rollout`, body);
    const result = {
      code: Number(response.status !== 'SUCCESS'),
      stdout: '',
      stderr: JSON.stringify(response),
    };
    await settle(model, world, result, file, names);
  });

const deploy = toStep('deploy a new image', async (model, world, file) => {
  const image = nextImage(model);
  const result = await windlass(world, `deploy ${world.name} --image ${image}`);
  await settle(model, world, result, { ...file, image }, ['image', 'jobImages']);
});

const promote = toStep('promote', async (model, world, file) => {
  const [source, image] = [{ ...world, namespace: world.source }, nextImage(model)];
  const document = { deployment: world.name, image, readinessProbe: { tcpSocket: { port: 80 } } };
  await windlass(source, 'apply -f -', JSON.stringify(document));
  const result = await windlass(world, `promote ${world.name} --from ${world.source}`);
  await windlass(source, `delete ${world.name} --yes`);
  await settle(model, world, result, { ...file, image }, ['image', 'jobImages']);
});

const scale = (replicas: number) =>
  toStep(
    `scale to ${replicas}`,
    async (model, world, file) => {
      const result = await windlass(world, `scale ${world.name} ${replicas}`);
      if (!(await settle(model, world, result, file, []))) return;
      const [deployment] = await list<Deployment>(world, 'deployments');
      expect(deployment?.spec?.replicas, 'check 1: replicas').toBe(replicas);
    },
    ({ file }) => file?.autoscale === undefined,
  );

const rollback = toStep(
  'rollback',
  async (model, world, current) => {
    const { service, ingress, autoscale, disruptionBudget, hasClaim } = current;
    const file = {
      ...(model.previous ?? current),
      service,
      ingress,
      autoscale,
      disruptionBudget,
      hasClaim,
    };
    await settle(model, world, await windlass(world, `rollback ${world.name}`), file);
  },
  ({ previous }) => previous !== null,
);

const restore = (index: number) =>
  toStep(
    `rollback to the healthy revision at ${index}`,
    async (model, world, current) => {
      const [revision, file = current] = [...model.revisions][index] ?? [];
      const result = await windlass(world, `rollback ${world.name} ${revision}`);
      const restored = { ...file, hasClaim: current.hasClaim };
      await settle(model, world, result, restored, ['image', 'jobImages', 'preStop', ...patched]);
      model.previous = null;
    },
    ({ revisions }) => index < revisions.size,
  );

const setSecret = toStep('secret set', async (model, world, file) => {
  const result = await windlass(world, 'secret set keys KEY', world.name + nextImage(model));
  await settle(model, world, result, file, []);
});

async function applyExport(model: Model, world: World, file: File) {
  const read = async () =>
    (await list<Deployment>(world, 'deployments'))[0]?.metadata.annotations?.[
      'deployment.kubernetes.io/revision'
    ];
  const before = await read();
  const { stdout } = await windlass(world, `export ${world.name}`);
  await settle(model, world, await windlass(world, 'apply -f -', stdout), file);
  // A new webhook changes the pods at any write.
  if (world.admission.active.size === 0)
    expect(await read(), 'check 3: an export restarts nothing').toBe(before);
  // The spec now has what others have added.
  Object.assign(model, { previous: null, hasWorked: false });
  await applyFile(model, world, file);
}

const exportAndApply = toStep('export, and apply that', applyExport, ({ isDamaged }) => !isDamaged);

const recreate = toStep(
  'delete, and apply again',
  async (model, world, file) => {
    await remove(world);
    Object.assign(model, { file: null, revisions: new Map(), isDamaged: false });
    await applyFile(model, world, file);
  },
  ({ hasQuota }) => !hasQuota,
);

export const userSteps = [
  anyFields.map((fields) =>
    toStep(`apply ${JSON.stringify(fields)}`, (model, world) =>
      applyFile(model, world, { ...fields, image: nextImage(model) }),
    ),
  ),
  fc.tuple(fc.constantFrom(...patched), anyFields).map(patch),
  fc.constantFrom(2, 1, 3, 0).map(scale),
  fc.nat(2).map(restore),
  fc.constantFrom(promote, setSecret, exportAndApply, recreate),
  fc.constant(toStep('apply again', applyFile)),
];

export const versionSteps = [deploy, rollback].map((step) => fc.constant(step));
