/** `--soak`: keeps checking deployments after their rollout, to catch failures that come later. */
import { bodyOf } from '@windlass/api-client';
import { formatAge, pause } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { Failure, toFailure } from '../failure.ts';
import type { Session } from '../session.ts';
import { commandLine } from '../text/next-steps.ts';
import { withId } from './names.ts';
import { type Change, finish } from './rollout.ts';
import type { WaitOptions } from './wait.ts';

/** `soak` is in milliseconds. */
export type SoakOptions = WaitOptions & { readonly soak?: number };

/** Each check lists pods in the cluster. Restarts are counted, so none is missed in between. */
const CHECK_INTERVAL_MS = 5_000;

/** @throws Failure if a deployment degrades or is replaced, or if one of its containers restarts */
export async function soak(session: Session, changes: readonly Change[], options: SoakOptions) {
  if (options.soak === undefined) return;
  const duration = formatAge(options.soak);
  const restarts = new Map<string, number>();
  for (const { request } of changes) await checkRestarts(session, request.identifier, restarts);
  session.out.note(`Soaking for ${duration}…`);
  const endAtMs = performance.now() + options.soak;
  for (;;) {
    const leftMs = endAtMs - performance.now();
    for (const { request } of changes) {
      await finish(session, { request, changed: false }, options);
      await checkRestarts(session, request.identifier, restarts).catch((error: unknown) => {
        // The next check makes up for an outage, but the last one must succeed.
        const isTransient = toFailure(error, session.advice).exitCode === ExitCode.TryAgain;
        if (!isTransient || leftMs <= 0) throw error;
      });
    }
    if (leftMs <= 0) return session.out.note(`Still healthy after ${duration}.`);
    await pause(Math.min(CHECK_INTERVAL_MS, leftMs));
  }
}

/** A container that crashes every few minutes is healthy most of the time. */
async function checkRestarts({ api, endpoint }: Session, name: string, seen: Map<string, number>) {
  const { items } = await bodyOf(api.GET('/api/v1/deployments/{id}/pods', withId(name)));
  for (const pod of items) {
    const key = `${name}/${pod.name}`;
    if (pod.deletedAt === null && pod.restarts > (seen.get(key) ?? pod.restarts)) {
      const next = commandLine(endpoint, 'logs', { name }, '--pod', pod.name, '--previous');
      const text = `A container of pod ${pod.name} restarted during the soak.`;
      throw new Failure('change-failed', text, { notes: [`next: ${next}`], podCauses: [] });
    }
    seen.set(key, pod.restarts);
  }
}
