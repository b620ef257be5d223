/**
 * Runs a consumer process for each pod of the StatefulSet, like a kubelet. It starts a process when
 * a pod appears, stops it when the pod is deleted, restarts it when it exits unexpectedly, and
 * reports its readiness to Kubernetes. Events only trigger a reconciliation, which planProcesses()
 * plans.
 */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BackoffPolicy, backoffDelayMs, pause, systemRandom } from '@windlass/base';
import type { ConsumerRow } from '@windlass/tool-stack';
import { type ConsumerProcess, isConsumerReady, startConsumer } from './consumer-process.ts';
import { type PodSeen, planProcesses } from './plan.ts';
import { podStatus } from './stateful-set.ts';

/** Like a kubelet's, but faster. */
const restartBackoff: BackoffPolicy = { initialMs: 500, maxMs: 15_000 };
const probeMs = 300;
/** A consumer that isn't ready after this time has failed. */
const startMsMax = 15_000;

export type ConsumersOptions = {
  /** Called for each new process. */
  readonly getEnvironment: () => Readonly<Record<string, string | undefined>>;
  readonly logs: string;
  /** The list of all processes. Rewritten at each change. */
  readonly consumersFile: string;
  readonly isHeld: (pod: string) => boolean;
  /** Writes the status of a pod. */
  readonly patchStatus: (pod: string, status: object) => Promise<unknown>;
  readonly note: (line: string) => void;
};

type Failures = { count: number; backoffUntilMs: number };

export class Consumers {
  readonly #options: ConsumersOptions;
  readonly #pods = new Map<string, PodSeen>();
  readonly #processes = new Map<string, ConsumerProcess>();
  /** Processes that exited unexpectedly, by the UID of their pod. */
  readonly #failures = new Map<string, Failures>();
  /** The last status that was written for each pod, by UID. */
  readonly #reported = new Map<string, string>();
  readonly #starting = new Set<string>();
  #isStopping = false;
  #unreadySinceMs: number | null = null;

  constructor(options: ConsumersOptions) {
    this.#options = options;
  }

  sawPod(pod: PodSeen): void {
    this.#pods.set(pod.name, pod);
    this.reconcile();
  }

  podGone({ name, uid }: Pick<PodSeen, 'name' | 'uid'>): void {
    if (this.#pods.get(name)?.uid === uid) this.#pods.delete(name);
    this.#failures.delete(uid);
    this.#reported.delete(uid);
    this.reconcile();
  }

  /** Null if each of these pods has a ready consumer, or had one until a moment ago. */
  problem(replicas: number): string | null {
    const ready = [...this.#processes.values()].filter(({ isReady }) => isReady).length;
    const held = [...this.#pods.keys()].filter(this.#options.isHeld).length;
    if (ready + held >= replicas) {
      this.#unreadySinceMs = performance.now();
      return null;
    }
    const isStarting =
      this.#unreadySinceMs !== null && performance.now() - this.#unreadySinceMs < startMsMax;
    return isStarting ? null : `${ready} of ${replicas} consumers are ready`;
  }

  reconcile(): void {
    if (this.#isStopping) return;
    const { isHeld } = this.#options;
    const names = [...this.#pods.keys()];
    const starting = [...this.#starting].map((pod) => ({ pod, uid: '', isStopping: true }));
    const actions = planProcesses(
      {
        pods: [...this.#pods.values()],
        processes: [...this.#processes.values(), ...starting],
        held: new Set(names.filter(isHeld)),
        backoffUntilMs: new Map(
          [...this.#failures].map(([uid, each]) => [uid, each.backoffUntilMs]),
        ),
      },
      performance.now(),
    );
    for (const action of actions) {
      if (action.kind === 'start') void this.#start(action.pod, action.uid);
      else this.#end(action.pod, action.graceMs);
    }
  }

  async stop(graceMs: number): Promise<void> {
    this.#isStopping = true;
    const running = [...this.#processes.values()];
    for (const { isStopping, pod } of running) if (!isStopping) this.#end(pod, graceMs);
    await Promise.all(running.map(({ exited }) => exited));
    rmSync(this.#options.consumersFile, { force: true });
  }

  async #start(pod: string, uid: string): Promise<void> {
    const { getEnvironment, logs, note } = this.#options;
    this.#starting.add(pod);
    const logFile = join(logs, `${pod}.log`);
    const started = await startConsumer({ pod, uid, logFile, environment: getEnvironment() });
    this.#starting.delete(pod);
    this.#processes.set(pod, started);
    note(`${pod}: started, pid ${started.pid}, port ${started.port}`);
    this.#write();
    if (this.#isStopping) this.#end(pod, startMsMax);
    void this.#probe(started);
    const how = await started.exited;
    this.#processes.delete(pod);
    note(`${pod}: exited, ${how}`);
    if (!started.isStopping) this.#failed(uid);
    this.#write();
    this.reconcile();
  }

  #end(pod: string, graceMs: number): void {
    const running = this.#processes.get(pod);
    if (running === undefined) return;
    this.#options.note(`${pod}: stopping`);
    running.end(graceMs);
    this.#write();
  }

  #failed(uid: string): void {
    const count = (this.#failures.get(uid)?.count ?? 0) + 1;
    const backoffMs = backoffDelayMs(count, restartBackoff, systemRandom);
    this.#failures.set(uid, { count, backoffUntilMs: performance.now() + backoffMs });
    setTimeout(() => this.reconcile(), backoffMs + 1);
  }

  async #probe(running: ConsumerProcess): Promise<void> {
    while (this.#processes.get(running.pod) === running) {
      const isReady = await isConsumerReady(running);
      if (running.isStopping || this.#processes.get(running.pod) !== running) break;
      if (isReady !== running.isReady) {
        running.isReady = isReady;
        this.#options.note(`${running.pod}: ${isReady ? 'ready' : 'not ready'}`);
        this.#write();
      }
      await this.#reportStatus(running);
      await Promise.race([running.exited, pause(probeMs)]);
    }
  }

  async #reportStatus({ isReady, pod, startedAtMs, uid }: ConsumerProcess): Promise<void> {
    const restarts = this.#failures.get(uid)?.count ?? 0;
    const reported = `${isReady} ${restarts}`;
    if (this.#reported.get(uid) === reported) return;
    try {
      const readiness = { isReady, restarts, startedAtMs, nowMs: Date.now() };
      await this.#options.patchStatus(pod, podStatus(readiness));
      this.#reported.set(uid, reported);
    } catch (error) {
      this.#options.note(`${pod}: can't write the pod's status: ${String(error)}`);
    }
  }

  #write(): void {
    const rows = [...this.#processes.values()].map(
      ({ isReady, pid, pod, port, uid }): ConsumerRow => ({
        pod,
        pid,
        port,
        isReady,
        restarts: this.#failures.get(uid)?.count ?? 0,
      }),
    );
    const next = `${this.#options.consumersFile}.next`;
    writeFileSync(next, JSON.stringify(rows.sort((a, b) => (a.pod < b.pod ? -1 : 1))));
    renameSync(next, this.#options.consumersFile);
  }
}
