import type { ObservedStore } from '@windlass/deployment-store';
import type { KubeClient } from '@windlass/kube';
import { createLog } from '@windlass/telemetry';
import { expect, it, vi } from 'vitest';
import { createEvidenceKeeper } from './keep-evidence.ts';

it("doesn't wait for a node that hangs, and limits the reads that do", async () => {
  const response = Promise.withResolvers<string>();
  const podLogs = vi.fn<KubeClient['podLogs']>(() => response.promise);
  const saveCrashLog = vi.fn<ObservedStore['saveCrashLog']>();
  const keeper = createEvidenceKeeper({
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is used
    kube: { podLogs } as unknown as KubeClient,
    store: { recordDegraded: async () => ({ revision: 1, hasRecentLog: false }), saveCrashLog },
    log: createLog({ app: 'test', level: 'error', format: 'text' }),
    keepsLogs: true,
  });
  const cause = { reason: 'NotReady', message: '', exitCode: null };
  const run = { pod: 'a', container: 'web', previous: false, exit: null };
  const keep = (identifier: string) =>
    keeper.keep({ namespace: 'shop', identifier }, { requestId: '', revision: 1, cause, run });

  await Promise.all([keep('web'), keep('web')]);
  expect(podLogs).toHaveBeenCalledTimes(1);
  for (let index = 0; index < 50; index += 1) await keep(`web-${index}`);
  expect(podLogs).toHaveBeenCalledTimes(16);

  response.reject(new Error('timed out'));
  await keeper.drain();
  expect(saveCrashLog).not.toHaveBeenCalled();
});
