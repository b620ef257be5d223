/** What all waits share: progress on stderr, the text for Ctrl+C, and the error after --timeout. */
import { ApiUnreachable, bodyOf, type Schemas } from '@windlass/api-client';
import { formatAge, pause } from '@windlass/base';
import { formatIdentifier } from '@windlass/team-model';
import { Failure, isProblem } from '../failure.ts';
import type { Session } from '../session.ts';
import { explanation } from '../text/diagnosis.ts';
import { commandLine, formatSteps } from '../text/next-steps.ts';
import { type Owner, preferWait } from './names.ts';

/** `timeout` is in milliseconds, for each change. */
export type WaitOptions = { readonly wait: boolean; readonly timeout: number; isTimeoutSet?: true };

/** Short waits print no progress at all. */
const PROGRESS_INTERVAL_MS = 2_000;

function backgroundHint({ endpoint }: Session, owner: Owner): string {
  return `The change continues in the background. To check on it, run: ${commandLine(endpoint, 'why', owner)}`;
}

type FailureAdvice = Pick<Failure, 'externalCause'> & {
  readonly causes: readonly string[];
  /** The causes, followed by the next steps. */
  readonly notes: readonly string[];
};

/**
 * The causes after a failed change. `notes` adds the next steps. Empty if they can't be fetched.
 *
 * @param ownSteps those of the failed change, which are shown in any case
 */
export async function readAdvice(
  { api, endpoint }: Session,
  { kind, name }: Owner,
  ownSteps: readonly Schemas['NextStep'][] = [],
): Promise<FailureAdvice> {
  const params = { ...preferWait, path: { name } };
  const why = await bodyOf(api.GET('/api/v1/why/{name}', { params })).catch(() => null);
  const found = why?.items.filter((each) => each.kind === kind) ?? [];
  const isOwn = ({ action }: Schemas['NextStep']) => ownSteps.some((own) => own.action === action);
  const notes = found.flatMap((each) => {
    const next = [...ownSteps, ...each.next.filter((step) => !isOwn(step))];
    return explanation({ ...each, next }, endpoint);
  });
  return {
    causes: found.flatMap((each) => explanation({ ...each, stillWorks: null, next: [] }, endpoint)),
    notes: found.length === 0 ? formatSteps(ownSteps, endpoint) : notes,
    externalCause: found[0]?.externalCause,
  };
}

export function timedOut(session: Session, owner: Owner, { timeout }: WaitOptions): Failure {
  const text = `Timed out after ${formatAge(timeout)} waiting for ${owner.kind} ${formatIdentifier(owner.name)}.`;
  return new Failure('timeout', text, { notes: [backgroundHint(session, owner)] });
}

/** Waits for `waitForResult`, and prints each new text of `progress` in the meantime. */
export async function waitWithProgress<Result>(
  session: Session,
  owner: Owner,
  waitForResult: () => Promise<Result>,
  progress: (signal: AbortSignal) => Promise<string>,
): Promise<Result> {
  const forget = session.io.onInterrupt(
    async () => `Stopped waiting. ${backgroundHint(session, owner)}`,
  );
  const done = new AbortController();
  const report = async () => {
    for (let last = ''; ;) {
      await pause(PROGRESS_INTERVAL_MS, done.signal);
      if (done.signal.aborted) return;
      // `waitForResult` reports the errors that matter.
      const text = await progress(done.signal).catch((error: unknown) =>
        error instanceof ApiUnreachable ? 'The API is unreachable. Retrying…' : '',
      );
      if (text !== '' && text !== last) session.out.note(`  ${text}`);
      last = text;
    }
  };
  const reporting = report();
  try {
    return await waitForResult();
  } catch (error) {
    if (!isProblem(error, 'preview-closed')) session.out.note(backgroundHint(session, owner));
    throw error;
  } finally {
    done.abort();
    forget();
    await reporting;
  }
}

/**
 * For a command with several waits: a signal prints this text, and not those of the waits that use
 * the returned session.
 */
export function withInterruptText(
  session: Session,
  describe: () => Promise<string>,
): Disposable & { readonly session: Session } {
  const io = { ...session.io, onInterrupt: () => () => undefined };
  return { session: { ...session, io }, [Symbol.dispose]: session.io.onInterrupt(describe) };
}

export async function confirm(
  { io, endpoint }: Pick<Session, 'io' | 'endpoint'>,
  action: string,
  yes: boolean | undefined,
): Promise<void> {
  if (yes) return;
  if (io.prompt === null)
    throw new Failure('usage', `Not running interactively: add --yes to ${action}.`);
  const answer = await io.prompt(`${endpoint.context ?? endpoint.url}: ${action}? [y/N] `);
  if (!/^y(es)?$/i.test(answer.trim())) throw new Failure('cancelled', 'Nothing was changed.');
}
