/** The deployment that a simulated person changes, and the tools that they use. */
import { pause } from '@windlass/base';
import type { Kubectl } from '@windlass/tool-stack';
import type { Api } from '../api.ts';

export const retryMs = 1_000;

/** A deployment, with the values that were set last, by API or kubectl. */
export type Subject = {
  readonly name: string;
  readonly userId: string;
  requestId: string;
  image: string;
  replicas: number;
  /** Newest last. */
  readonly done: string[];
};

export type Clients = {
  readonly api: Api;
  readonly cluster: Kubectl;
  readonly signal: AbortSignal;
};

/** Null if the signal aborted before. */
export async function untilDone<Value>(
  signal: AbortSignal,
  work: () => Promise<Value>,
): Promise<Value | null> {
  while (!signal.aborted) {
    try {
      return await work();
    } catch {
      // The API server is unavailable or restarting.
      await pause(retryMs, signal);
    }
  }
  return null;
}
