import type { FailedRun } from '@windlass/deployment-model';
import type { ObservedStore } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import { createLog } from '@windlass/telemetry';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createEvidenceKeeper } from './keep-evidence.ts';

const running = { pod: 'a', container: 'web', previous: false, exit: null };

function createKeeper(podLogs: KubeClient['podLogs'], run: FailedRun) {
  const saveCrashLog = vi.fn<ObservedStore['saveCrashLog']>();
  const keeper = createEvidenceKeeper({
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
    kube: { podLogs } as unknown as KubeClient,
    store: { recordDegraded: async () => ({ revision: 1, hasRecentLog: false }), saveCrashLog },
    log: createLog({ app: 'test', level: 'error', format: 'text' }),
    keepsLogs: true,
  });
  const cause = { reason: 'NotReady', message: '', exitCode: null };
  const keep = (identifier: string) =>
    keeper.keep({ namespace: 'shop', identifier }, { requestId: '', revision: 1, cause, run });
  return { keeper, keep, saveCrashLog };
}

it("doesn't wait for a node that hangs, and limits the reads that do", async () => {
  const response = Promise.withResolvers<never>();
  const podLogs = vi.fn<KubeClient['podLogs']>(() => response.promise);
  const { keeper, keep, saveCrashLog } = createKeeper(podLogs, running);

  await Promise.all([keep('web'), keep('web')]);
  expect(podLogs).toHaveBeenCalledTimes(1);
  for (let index = 0; index < 50; index += 1) await keep(`web-${index}`);
  expect(podLogs).toHaveBeenCalledTimes(16);

  response.reject(new Error('timed out'));
  await keeper.drain();
  expect(saveCrashLog).not.toHaveBeenCalled();
});

it("reads the next crash if the node has just removed the container's log", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const at = '2031-01-01T00:00:00Z';
  const removed = 'unable to retrieve container logs for containerd://1';
  // The kubelet's status is behind at first, so it doesn't find the newer log either.
  const current = [removed, `${at} fatal\n`];
  const { keeper, keep, saveCrashLog } = createKeeper(
    async ({ previous }) => ({ text: previous ? removed : (current.shift() ?? ''), cutLines: 0 }),
    { ...running, previous: true, exit: { exitCode: 1, finishedAt: at, message: 'bye' } },
  );
  await keep('web');
  await vi.advanceTimersByTimeAsync(1_000);
  await keeper.drain();
  expect(saveCrashLog.mock.lastCall?.[1].lines).toMatchObject([{ text: 'fatal' }, { text: 'bye' }]);
});
