/** What users do with Windlass. */
import { isObject } from '@windlass/base';
import type { Deployment } from '@windlass/kube-model';
import { eventually } from '@windlass/testkit';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { followAdvice } from './advice.ts';
import { change } from './change.ts';
import {
  applyLine,
  callApi,
  expectFacts,
  expectNoWrites,
  type Model,
  type Result,
  readReported,
  soon,
  toDocument,
  toStep,
  type World,
  windlass,
} from './checks.ts';
import { anyFields, type Fact, type Fields, type File, toSpec } from './files.ts';
import { expectAdditions, isDeclinedRollback, isEmptyRollback, isRefusal } from './harm.ts';
import { list, readComparable } from './objects.ts';
import { readSnapshot } from './snapshot.ts';

/** Updates the model from what the user was told, and checks these facts. False after a failure. */
async function settle(
  model: Model,
  world: World,
  { code, stdout, stderr }: Result,
  file: File,
  facts?: readonly Fact[],
) {
  // After the loss of a claim. The steps for PATCH and `secret set` don't override a refusal.
  const isRefused =
    model.isDamaged && model.file?.hasVolumeClaim && isRefusal({ code, stdout, stderr });
  const isOverQuota =
    model.hasQuota && /exceeded quota|would exceed the ResourceQuota/.test(stderr);
  if (isRefused || (code !== 0 && isOverQuota)) {
    model.previous = null;
    // A quota admits each of two new jobs in its dry run, so the change can fail halfway.
    model.isDamaged ||= stderr.includes('cronjobs') && (file.jobs?.length ?? 0) > 1;
    return false;
  }
  // Only a whole file repairs everything. Other changes must say what is still wrong.
  const isExcused = facts !== undefined && model.isDamaged && /was rolled out, but/.test(stderr);
  const hasChangedNothing = isEmptyRollback({ code, stdout, stderr });
  if (!isExcused && !hasChangedNothing)
    expect(`${code} ${stderr}`, 'check 4: no failure without a cause').toMatch(/^0 /);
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
  const result = await change(model, world, applyLine, toDocument(world, file));
  if (!(await settle(model, world, result, file))) return;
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
  'locks',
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
    const snapshot = await readSnapshot(world);
    const path = `requests/${requestId}?wait=rollout&acceptRisk=port-swap,wrong-port`;
    const response = await callApi(world, path, body);
    const warnings = JSON.stringify(response.waited?.warnings);
    if (!model.hasExported) expectAdditions(snapshot, await readSnapshot(world), warnings);
    const result = {
      code: Number(response.status !== 'SUCCESS'),
      stdout: '',
      stderr: JSON.stringify(response),
    };
    await settle(model, world, result, file, names);
  });

const deploy = toStep('deploy a new image', async (model, world, file) => {
  const image = nextImage(model);
  const result = await change(model, world, `deploy ${world.name} --image ${image}`);
  await settle(model, world, result, { ...file, image }, ['image', 'jobImages']);
});

/** Calls `run` with the command that promotes this image. */
export async function withSource(
  world: World,
  image: string,
  run: (line: string) => Promise<Result>,
) {
  const source = { ...world, namespace: world.source };
  const document = { deployment: world.name, image, readinessProbe: { tcpSocket: { port: 80 } } };
  await windlass(source, 'apply -f -', JSON.stringify(document));
  try {
    return await run(`promote ${world.name} --from ${world.source}`);
  } finally {
    await windlass(source, `delete ${world.name} --yes`);
  }
}

const promote = toStep('promote', async (model, world, file) => {
  const image = nextImage(model);
  const result = await withSource(world, image, (line) => change(model, world, line));
  await settle(model, world, result, { ...file, image }, ['image', 'jobImages']);
});

const scale = (replicas: number) =>
  toStep(
    `scale to ${replicas}`,
    async (model, world, file) => {
      const result = await change(model, world, `scale ${world.name} ${replicas}`);
      if (!(await settle(model, world, result, file, []))) return;
      const [deployment] = await list<Deployment>(world, 'deployments');
      expect(deployment?.spec?.replicas, 'check 1: replicas').toBe(replicas);
    },
    ({ file }) => file?.autoscale === undefined,
  );

/** The ports stay, and their targets go back with the pods. */
function toRolledBack(current: File['service'], previous: File['service']) {
  const ports = current?.ports.map((port) => {
    const old = previous?.ports.find(({ name }) => name === port.name) ?? port;
    const targetPort = old.targetPort ?? old.port;
    return targetPort === (port.targetPort ?? port.port) ? port : { ...port, targetPort };
  });
  return ports && { ports };
}

const rollback = toStep(
  'rollback',
  async (model, world, current) => {
    const { ingress, autoscale, disruptionBudget, hasVolumeClaim } = current;
    const result = await change(model, world, `rollback ${world.name}`);
    if (isDeclinedRollback(result) && model.imageAtSecretSet === current.image) {
      await expectFacts(world, current);
      return;
    }
    const service = toRolledBack(current.service, model.previous?.service);
    const file = {
      ...(model.previous ?? current),
      service,
      ingress,
      autoscale,
      disruptionBudget,
      hasVolumeClaim,
    };
    await settle(model, world, result, file);
  },
  ({ previous }) => previous !== null,
);

const restore = (index: number) =>
  toStep(
    `rollback to the healthy revision at ${index}`,
    async (model, world, current) => {
      const [revision, file = current] = [...model.revisions][index] ?? [];
      const result = await change(model, world, `rollback ${world.name} ${revision}`);
      const restored = { ...file, hasVolumeClaim: current.hasVolumeClaim };
      await settle(model, world, result, restored, ['image', 'jobImages', 'preStop', ...patched]);
      model.previous = null;
    },
    ({ revisions }) => index < revisions.size,
  );

const setSecret = toStep('secret set', async (model, world, file) => {
  model.imageAtSecretSet = file.image;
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
  await settle(model, world, await change(model, world, 'apply -f -', stdout), file);
  // A new webhook changes the pods at any write.
  if (world.admission.active.size === 0)
    expect(await read(), 'check 3: an export restarts nothing').toBe(before);
  // The spec now has what others have added.
  Object.assign(model, { previous: null, hasWorked: false, hasExported: true });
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

/** A suggestion could lead anywhere, so the user then returns to the file. */
export const obey = toStep('follow the advice', async (model, world, file) => {
  // No suggestion can free a quota.
  const command = model.hasQuota ? null : await followAdvice(model, world);
  if (command !== null) {
    Object.assign(model, { previous: null, hasWorked: false });
    await applyFile(model, world, file);
  }
  world.advice.length = 0;
});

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
