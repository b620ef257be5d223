/** Kubernetes has no `reason` for a rejection by a ResourceQuota. Only its message shows one. */

/** `exceeded`: the quota has no room. `failed`: the object lacks a request or limit that it requires. */
export type QuotaProblem = 'exceeded' | 'failed';

/** @param message as Kubernetes has written it. Null if it isn't about a quota. */
export function parseQuotaProblem(message: string): QuotaProblem | null {
  if (message.includes('exceeded quota')) return 'exceeded';
  return message.includes('failed quota') ? 'failed' : null;
}
