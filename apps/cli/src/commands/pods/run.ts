/** `run`: starts a one-off command, follows its log, and returns its exit code. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { routeRoles } from '@windlass/team-model';
import { Failure, toFailure } from '../../failure.ts';
import { disarmCommands } from '../../output.ts';
import { OWN_FAILURE } from '../../pass-through.ts';
import type { Session } from '../../session.ts';
import { commandLine } from '../../text/next-steps.ts';
import { defined, resolveName, withId } from '../names.ts';
import { followRun } from './follow-run.ts';

/** `timeout` is in milliseconds. */
export type RunOptions = {
  readonly entrypoint?: string;
  readonly job?: string;
  readonly timeout?: number;
  readonly stop?: string;
};

export async function run(
  session: Session,
  text: string,
  words: string[],
  options: RunOptions,
): Promise<number | void> {
  const { api, io, out, endpoint, advice } = session;
  const needed = options.stop === undefined ? routeRoles.startRun : routeRoles.stopRun;
  const id = await resolveName(session, 'deployment', text, needed);
  const stop = async (name: string) => {
    const init = { params: { path: { id, name } }, body: {} };
    const { active } = await bodyOf(api.POST('/api/v1/deployments/{id}/runs/{name}/stop', init));
    return active ? `Stopping ${name}.` : `${name} has already finished.`;
  };
  if (options.stop !== undefined) return out.note(await stop(options.stop));
  const timeoutSeconds = options.timeout && Math.ceil(options.timeout / 1_000);
  const body = defined({
    ...toCommand(words, options.entrypoint),
    job: options.job,
    timeoutSeconds,
  });
  const started = bodyOf(api.POST('/api/v1/deployments/{id}/runs', { ...withId(id), body }));
  const forget = io.onInterrupt(() =>
    started
      .then(({ name }) => stop(name))
      .catch((error: unknown) => `The command may still run. ${toFailure(error, advice).message}`),
  );
  try {
    const { name } = await started;
    out.note(`Started ${name}. Press Ctrl+C to stop it.`);
    const write = out.format === undefined ? io.stdout : io.stderr;
    const logs = commandLine(endpoint, 'logs', { name: id }, '--run', name, '-f');
    const print = (line: string) => write(disarmCommands(`${line}\n`, io));
    const result = await followRun(session, id, name, print).catch((error: unknown) => {
      const failure = toFailure(error, advice);
      if (failure.code === 'preview-closed') throw failure;
      const notes = [`The command may still run: ${logs}`];
      throw new Failure('outcome-unknown', failure.message, { notes });
    });
    if (result === null)
      throw new Failure('outcome-unknown', `${name} was deleted, but may have run.`);
    // Otherwise, a pod that couldn't start might still run the command later.
    if (result.active) await stop(name);
    out.print({ data: result, names: [name], lines: [] });
    if (result.state === 'succeeded') return 0;
    out.note(`error: The command ${result.message}`);
    return toExitCode(result);
  } finally {
    forget();
  }
}

/** As in `docker compose run`, an empty entrypoint removes that of the image. */
function toCommand(words: string[], entrypoint: string | undefined) {
  const args = words.length > 0 ? words : undefined;
  if (entrypoint === undefined) return { args };
  return entrypoint === '' ? { command: args } : { command: [entrypoint], args };
}

/** A command that has timed out, or was stopped or evicted, may have any exit code, even 0. */
function toExitCode({ exitCode, reason }: Schemas['Run']): number {
  const hasEndedByItself = ['Error', 'OOMKilled'].includes(reason ?? 'Error');
  return hasEndedByItself && exitCode ? exitCode : OWN_FAILURE;
}
