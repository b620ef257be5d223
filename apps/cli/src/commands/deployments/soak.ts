/** `--soak`: keeps checking deployments after their rollout, to catch failures that come later. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatAge, pause } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { formatIdentifier } from '@windlass/team-model';
import { Failure, toFailure } from '../../failure.ts';
import type { Session } from '../../session.ts';
import { commandLine } from '../../text/next-steps.ts';
import { withId } from '../names.ts';
import { readAdvice, type WaitOptions } from '../wait.ts';
import { type Change, finish } from './rollout.ts';

/** `soak` is in milliseconds. */
export type SoakOptions = WaitOptions & { readonly soak?: number };

type Pods = readonly Schemas['Pod'][];

/** Each check lists pods in the cluster. Restarts are counted, so none is missed in between. */
const CHECK_INTERVAL_MS = 5_000;

/** @throws Failure if a deployment degrades or is replaced, or if a container restarts, or a pod is evicted */
export async function soak(
  session: Session,
  changes: readonly Change[],
  options: SoakOptions,
): Promise<void> {
  if (options.soak === undefined) return;
  const duration = formatAge(options.soak);
  const seen = new Map<string, Pods>();
  for (const { request } of changes) await checkPods(session, request.identifier, seen);
  session.out.note(`Soaking for ${duration}…`);
  const endAtMs = performance.now() + options.soak;
  for (;;) {
    const leftMs = endAtMs - performance.now();
    for (const { request } of changes) {
      await finish(session, { request, changed: false }, options);
      await checkPods(session, request.identifier, seen).catch((error: unknown) => {
        // The next check makes up for an outage, but the last one must succeed.
        const isTransient = toFailure(error, session.advice).exitCode === ExitCode.TryAgain;
        if (!isTransient || leftMs <= 0) throw error;
      });
    }
    const state = [...seen.values()].some((pods) => pods.some(isLive))
      ? 'Still healthy'
      : 'Still no pods';
    if (leftMs <= 0) return session.out.note(`${state} after ${duration}.`);
    await pause(Math.min(CHECK_INTERVAL_MS, leftMs));
  }
}

/** An evicted pod whose program exits with 0 has the phase Succeeded. */
const hasEnded = (pod?: Pods[number]) => pod?.phase === 'Failed' || pod?.phase === 'Succeeded';
const isLive = (pod: Pods[number]) => pod.deletedAt === null && !hasEnded(pod);

/** A deployment whose pods crash or are evicted every few minutes is healthy most of the time. */
async function checkPods(session: Session, name: string, seen: Map<string, Pods>) {
  const { api, endpoint } = session;
  const { items } = await bodyOf(api.GET('/api/v1/deployments/{id}/pods', withId(name)));
  const earlier = seen.get(name) ?? items;
  for (const pod of items.filter(({ deletedAt }) => deletedAt === null)) {
    const before = earlier.find((each) => each.name === pod.name);
    if (hasEnded(pod) && !hasEnded(before))
      throw await toSoakFailure(
        session,
        name,
        `The pod ${pod.name} was evicted`,
        commandLine(endpoint, 'get', 'events', { name }),
      );
    if (pod.restarts > (before?.restarts ?? 0))
      throw await toSoakFailure(
        session,
        name,
        `A container of pod ${pod.name} restarted`,
        commandLine(endpoint, 'logs', { name }, '--pod', pod.name, '--previous'),
      );
  }
  if (earlier.some(isLive) && !items.some(isLive))
    throw new Failure(
      'conflict',
      `All pods of ${formatIdentifier(name)} were stopped during the soak.`,
    );
  seen.set(name, items);
}

async function toSoakFailure(session: Session, name: string, text: string, next: string) {
  const { externalCause, notes } = await readAdvice(session, { kind: 'deployment', name });
  return new Failure('change-failed', `${text} during the soak.`, {
    // Otherwise, the diagnosis may only say that the deployment is healthy again.
    notes: externalCause === undefined ? [`next: ${next}`] : notes,
    podCauses: [],
    externalCause,
  });
}
