/** Plans which consumer processes to start and to stop, from the existing pods. Pure. */

export type PodSeen = {
  readonly name: string;
  readonly uid: string;
  /** The pod is being deleted, but still exists. */
  readonly isDeleting: boolean;
  /** Time between SIGTERM and SIGKILL when the pod is deleted. */
  readonly graceMs: number;
};

type ProcessSeen = {
  readonly pod: string;
  /** UID of the pod that it was started for. */
  readonly uid: string;
  readonly isStopping: boolean;
};

export type PodsView = {
  readonly pods: readonly PodSeen[];
  readonly processes: readonly ProcessSeen[];
  /** Pods whose consumer a user runs in a terminal. */
  readonly held: ReadonlySet<string>;
  /** When a crashed process may restart, by the pod's UID. Monotonic milliseconds. */
  readonly backoffUntilMs: ReadonlyMap<string, number>;
};

export type ProcessAction =
  | { readonly kind: 'start'; readonly pod: string; readonly uid: string }
  | { readonly kind: 'end'; readonly pod: string; readonly graceMs: number };

/** For pods that are already gone. This is the default of Kubernetes. */
const graceDefaultMs = 30_000;

/**
 * One process per pod, and never two with the same name: if a pod comes back, its process starts
 * when the earlier one has exited. Sorted by name.
 */
export function planProcesses(view: PodsView, nowMs: number): readonly ProcessAction[] {
  const pods = new Map(view.pods.map((pod) => [pod.name, pod]));
  const processes = new Map(view.processes.map((each) => [each.pod, each]));
  const actions: ProcessAction[] = [];
  for (const { isStopping, pod: name, uid } of view.processes) {
    const pod = pods.get(name);
    const isDesired = pod?.uid === uid && !pod.isDeleting && !view.held.has(name);
    if (!isStopping && !isDesired) {
      actions.push({ kind: 'end', pod: name, graceMs: pod?.graceMs ?? graceDefaultMs });
    }
  }
  for (const { isDeleting, name, uid } of view.pods) {
    const isBackingOff = (view.backoffUntilMs.get(uid) ?? 0) > nowMs;
    if (isDeleting || isBackingOff || view.held.has(name) || processes.has(name)) continue;
    actions.push({ kind: 'start', pod: name, uid });
  }
  return actions.sort((a, b) => (a.pod < b.pod ? -1 : a.pod > b.pod ? 1 : 0));
}
