/** Runs the peer of `deployments`: a Go program that only applies objects. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const runDeadlineMs = 300_000;

type BareApplyOptions = {
  readonly kubeconfigPath: string;
  readonly prefix: string;
  readonly count: number;
  readonly inFlight: number;
  /** JSON of the object, with NAME in place of its name. */
  readonly manifest: string;
};

export async function runBareApply(
  program: string,
  { kubeconfigPath, prefix, count, inFlight, manifest }: BareApplyOptions,
): Promise<{ readonly seconds: number; readonly p50Ms: number }> {
  const load = [`-prefix=${prefix}`, `-count=${count}`, `-in-flight=${inFlight}`];
  const args = [`-kubeconfig=${kubeconfigPath}`, ...load];
  const running = promisify(execFile)(program, args, { timeout: runDeadlineMs });
  running.child.stdin?.end(manifest);
  return JSON.parse((await running).stdout);
}
