/**
 * Faults of the stack's processes: they are killed, kept down, or frozen with SIGSTOP. Each replica
 * of an app has its own faults.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { getComponentApp } from '@windlass/tool-stack';
import type { Fault } from './fault.ts';
import { freeze, keepDown, kill } from './strikes.ts';

export type Span = { readonly min: number; readonly max: number };

type Target = {
  readonly component: string;
  /** Weights of its kills, its freezes, and of being kept down. 0: never. */
  readonly kill: number;
  readonly freeze: number;
  readonly down: number;
  readonly freezeMs: Span;
  /** Frozen while it is busy, until its leases have expired. It wakes up during a write. */
  readonly isLate: boolean;
  readonly isOutage: boolean;
  /** The signal for a graceful stop. On SIGTERM, PostgreSQL waits for its clients. */
  readonly stopSignal: 'SIGTERM' | 'SIGINT';
};

const seconds = (min: number, max: number): Span => ({ min: min * 1_000, max: max * 1_000 });

/** Longer than a worker's lease on a revision (30 s), so that it writes after losing the lease. */
const pastLeaseMs = seconds(32, 40);
const brief = seconds(2, 8);

const target = {
  kill: 0,
  freeze: 0,
  down: 0,
  freezeMs: brief,
  isLate: false,
  stopSignal: 'SIGTERM',
} as const;
const app = { ...target, kill: 2, freeze: 1, isOutage: false };

/** A fault is an outage if it affects a server, or if it freezes the only worker for long. */
function listTargets(own: readonly string[], outageMs: Span): readonly Target[] {
  const server = { ...target, kill: 1, freeze: 1, down: 1, freezeMs: outageMs, isOutage: true };
  // The single pod, `app`, contains a worker.
  const isWorker = (name: string) => ['worker', 'app'].includes(getComponentApp(name) ?? '');
  const workers = own.filter(isWorker);
  const others = own.filter((name) =>
    ['watcher', 'reconciler'].includes(getComponentApp(name) ?? ''),
  );
  const lateMs = { min: pastLeaseMs.min, max: Math.max(pastLeaseMs.max, outageMs.max) };
  return [
    { ...app, component: 'api' },
    ...workers.map((component) => ({ ...app, component, kill: 3 })),
    ...others.map((component) => ({ ...app, component })),
    ...workers.map((component) => ({
      ...target,
      component,
      freeze: 1,
      freezeMs: lateMs,
      isLate: true,
      // If there is another worker, it may already have done what this one writes when it wakes up.
      isOutage: workers.length === 1,
    })),
    { ...server, component: 'nats' },
    { ...server, component: 'postgres', stopSignal: 'SIGINT' },
    { ...server, component: 'kube-apiserver' },
    { ...target, component: 'etcd', kill: 1, isOutage: true },
    { ...target, component: 'kube-controller-manager', kill: 1, isOutage: false },
    { ...target, component: 'kubedb', kill: 1, isOutage: false },
  ];
}

/** The grace period after SIGTERM. Then the process is killed. */
const graceMs = seconds(10, 15);

/** Time after a burst of requests, so that the worker has started some of them, but not all. */
const midWorkDelayMs = { min: 20, max: 200 };

/**
 * @param own names of the components that are processes of the stack
 * @param outageMs how long a server is frozen or kept down
 */
export function processFaults(own: readonly string[], outageMs: Span): readonly Fault[] {
  return listTargets(own, outageMs)
    .filter(({ component }) => own.includes(component))
    .flatMap((each) => [
      ...(each.kill > 0 ? [killFault(each)] : []),
      ...(each.freeze > 0 ? [freezeFault(each)] : []),
      ...(each.down > 0 ? [downFault(each, outageMs)] : []),
    ]);
}

function killFault({ component, kill: weight, isOutage, stopSignal }: Target): Fault {
  return {
    name: `kill ${component}`,
    weight,
    holdMs: graceMs,
    isOutage,
    component,
    inject: (context, random) => Promise.resolve(kill(context, [component], random, stopSignal)),
  };
}

function downFault({ component, down, isOutage }: Target, holdMs: Span): Fault {
  return {
    name: `keep ${component} down`,
    weight: down,
    holdMs,
    isOutage,
    component,
    inject: (context) => Promise.resolve(keepDown(context, [component])),
  };
}

function freezeFault({ component, freeze: weight, freezeMs, isLate, isOutage }: Target): Fault {
  return {
    name: `freeze ${component}${isLate ? ' past its lease' : ''}`,
    weight,
    holdMs: freezeMs,
    isOutage,
    component,
    inject: async (context, random) => {
      if (isLate) {
        context.burst();
        await sleep(random.integer(midWorkDelayMs.min, midWorkDelayMs.max));
      }
      return freeze(context, [component], freezeMs.max);
    },
  };
}
