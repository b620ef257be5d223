/**
 * Runs kubectl for the cluster in KUBECONFIG and KUBE_CONTEXT: the pinned version, or the user's own
 * (KUBECTL), which supports the user's way to log in.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { locateServers } from '@windlass/testkit';

/** Timeout, in case the cluster doesn't respond. Normally, each call is short. */
const deadlineMs = 30_000;

/** Resolves with the output. If kubectl fails, rejects with its error message. */
export async function kubectl(...args: readonly string[]): Promise<string> {
  const { KUBECTL: program = locateServers().path('kubectl'), KUBE_CONTEXT: context } = process.env;
  const all = context ? [`--context=${context}`, ...args] : args;
  const options = { encoding: 'utf8', timeout: deadlineMs } as const;
  const { stdout } = await promisify(execFile)(program, all, options);
  return stdout.trim();
}
