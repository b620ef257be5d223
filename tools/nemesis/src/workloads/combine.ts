/** Combines several workloads into one. */

import { getErrorMessage } from '@windlass/base';
import type { Violation, Workload } from './workload.ts';

export function combineWorkloads(workloads: readonly Workload[]): Workload {
  return {
    name: workloads.map(({ name }) => name).join(' and '),
    faults: workloads.flatMap(({ faults }) => faults),
    start: async () => {
      for (const { start } of workloads) await start();
    },
    burst: () => {
      for (const { burst } of workloads) burst();
    },
    stop: async () => {
      await Promise.all(workloads.map(({ stop }) => stop()));
    },
    progress: async () => {
      const lines = workloads.map(async ({ name, progress }) => `${name}: ${await progress()}`);
      return (await Promise.all(lines)).join('; ');
    },
    check: async () => {
      const found = await Promise.all(workloads.map(checkOne));
      return found.flat();
    },
    summary: async () => {
      const rows = await Promise.all(workloads.map(({ summary }) => summary()));
      return rows.flat();
    },
    clear: async () => {
      for (const { clear } of workloads) await clear();
    },
    close: async () => {
      for (const { close } of workloads) await close();
    },
  };
}

/** If one workload can't be checked, the violations of the others are still reported. */
async function checkOne({ check, name }: Workload): Promise<readonly Violation[]> {
  try {
    return await check();
  } catch (error) {
    const why = getErrorMessage(error);
    const detail = `the platform can't be read: ${why}`;
    return [{ rule: 'unreadable', subject: name, detail, fields: {} }];
  }
}
