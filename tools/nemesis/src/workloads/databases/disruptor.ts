/**
 * Edits databases directly with kubectl, and makes the operator's stand-in misbehave for a while.
 * Each disruption is recorded, because operations may only fail during one.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { pause, type Random } from '@windlass/base';
import { type Engine, getDriver, Operator } from '@windlass/database-model';
import {
  classifyKubeError,
  type JsonPatchOperation,
  type KubeClient,
  KubeError,
} from '@windlass/kube';
import type { Disruption, Ledger } from './ledger.ts';

type DisruptorTarget = {
  readonly engine: Engine;
  readonly namespace: string;
  readonly resourceName: string | null;
};

export type Disruptor = {
  readonly start: () => void;
  /** Reverts all faults, and resolves when this is done. */
  readonly stop: () => Promise<void>;
};

export type DisruptorOptions = {
  readonly kube: KubeClient;
  readonly ledger: Ledger;
  readonly targets: readonly DisruptorTarget[];
  readonly random: Random;
};

const pauseMs = { min: 1_500, max: 5_000 };
const faultMs = { min: 3_000, max: 20_000 };
const editProbability = 0.4;
/** The reconciler waits longer before each repair of a database. More edits would take too long. */
const editsMax = 2;
/** The API server may be unavailable when a fault should end. */
const healDeadlineMs = 60_000;
const healPauseMs = 500;

const faults = [
  { annotation: 'operations', values: ['stuck', 'slow', 'failed', 'skipped', 'denied'] },
  { annotation: 'phase', values: ['Critical', 'NotReady'] },
] as const;

export function createDisruptor({ kube, ledger, targets, random }: DisruptorOptions): Disruptor {
  const stopping = new AbortController();
  const { signal } = stopping;
  const inFlight = new Set<Promise<void>>();
  const disrupted = new Set<string>();
  const edits = new Map<string, number>();

  const disrupt = async (target: DisruptorTarget, name: string): Promise<void> => {
    const begin = (what: string): Disruption => {
      const disruption = { resourceName: name, what, fromMs: Date.now(), toMs: null };
      ledger.disruptions.push(disruption);
      return disruption;
    };
    const patch = (operations: readonly JsonPatchOperation[]) =>
      patchOnce(kube, target, name, operations);
    const edited = edits.get(name) ?? 0;
    if (edited < editsMax && random.chance(editProbability)) {
      edits.set(name, edited + 1);
      const edit = random.pick(listEdits(target.engine, random));
      const disruption = begin(`${edit.path} = ${JSON.stringify(edit.value)}`);
      await patch([edit]);
      disruption.toMs = Date.now();
      return;
    }
    const { annotation, values } = random.pick(faults);
    const value = random.pick<string>(values);
    const disruption = begin(`${annotation} ${value}`);
    await patch([annotations({ [`stand-in.windlass.dev/${annotation}`]: value })]);
    const holdMs = random.integer(faultMs.min, faultMs.max);
    await pause(holdMs, signal);
    const endMs = Date.now() + healDeadlineMs;
    while (!(await patch([annotations({})])) && Date.now() < endMs) await sleep(healPauseMs);
    disruption.toMs = Date.now();
  };
  const loop = async () => {
    while (!signal.aborted) {
      const waitMs = random.integer(pauseMs.min, pauseMs.max);
      await pause(waitMs, signal);
      const target = random.pick(targets);
      const name = target.resourceName;
      if (signal.aborted || name === null || disrupted.has(name)) continue;
      disrupted.add(name);
      const done = disrupt(target, name).finally(() => {
        disrupted.delete(name);
        inFlight.delete(done);
      });
      inFlight.add(done);
    }
  };
  let running = Promise.resolve();
  return {
    start: () => {
      running = loop();
    },
    stop: async () => {
      stopping.abort();
      await running;
      await Promise.all(inFlight);
    },
  };
}

function annotations(value: Readonly<Record<string, string>>): JsonPatchOperation {
  return { op: 'add', path: '/metadata/annotations', value };
}

function listEdits(engine: Engine, random: Random) {
  const cpu = '/spec/podTemplate/spec/containers/0/resources/requests/cpu';
  const edits = [
    { op: 'add', path: cpu, value: `${random.integer(30, 40) * 100}m` },
    { op: 'add', path: '/spec/halted', value: true },
  ] as const;
  if (engine !== 'postgres') return edits;
  return [...edits, { op: 'add', path: '/spec/replicas', value: random.integer(1, 4) }] as const;
}

/** False if it must be tried again. If the database is gone, there is nothing to edit. */
async function patchOnce(
  kube: KubeClient,
  { engine, namespace }: DisruptorTarget,
  name: string,
  operations: readonly JsonPatchOperation[],
): Promise<boolean> {
  const { resource } = getDriver(engine, Operator.KubeDb);
  try {
    await kube.jsonPatch(resource, { namespace, name }, operations, {
      fieldManager: 'kubectl-edit',
    });
    return true;
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    return classifyKubeError(error) === 'not-found';
  }
}
