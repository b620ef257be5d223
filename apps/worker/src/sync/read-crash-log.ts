/**
 * Reads the end of a failing container's log. In a crash loop, the log moves: a restart makes it the
 * previous one, and the next exit removes it. The pod's status shows that a moment later.
 */
import { pause } from '@windlass/base';
import {
  crashLogLimits,
  type FailedRun,
  type LogLine,
  mayBeLaterRun,
  parseLog,
} from '@windlass/deployment-model';
import { type KubeClient, KubeError } from '@windlass/kube';

/** The longest time for which a node can delay a rollback. */
const readDeadlineMs = 5_000;
/** The kubelet checks its containers this often. */
const retryMs = 1_000;
/** Far more than is kept, because long lines are shortened afterwards. */
const readBytesMax = 2 * 1_024 * 1_024;

type LogRequest = Parameters<KubeClient['podLogs']>[0];

/** @throws if the node hasn't returned the log within `readDeadlineMs` */
export async function readCrashLog(
  kube: KubeClient,
  namespace: string,
  run: FailedRun,
): Promise<LogLine[]> {
  const signal = AbortSignal.timeout(readDeadlineMs);
  const source = { namespace, name: run.pod, container: run.container, timestamps: true };
  const limits = { tailLines: crashLogLimits.linesMax, limitBytes: readBytesMax, signal };
  const read = (previous: boolean) => readLines(kube, { ...source, ...limits, previous });
  while (!signal.aborted) {
    const expected = await read(run.previous);
    if (expected !== null && !mayBeLaterRun(expected, run)) return expected;
    const lines = (await read(!run.previous)) ?? expected;
    if (lines !== null) return lines;
    await pause(retryMs, signal);
  }
  throw new Error(`The node has no log of container ${run.container} in pod ${run.pod}.`);
}

/** Null if the node has no such log. */
async function readLines(kube: KubeClient, request: LogRequest): Promise<LogLine[] | null> {
  try {
    const { text } = await kube.podLogs(request);
    const lines = parseLog(text);
    const isKubeletError = text !== '' && lines.length === 0;
    return isKubeletError ? null : lines;
  } catch (error) {
    const hasNoSuchRun = error instanceof KubeError && error.status === 400;
    if (hasNoSuchRun) return null;
    throw error;
  }
}
