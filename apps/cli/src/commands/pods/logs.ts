/** `logs`. The lines keep their colours, so they don't go through `out`. */
import type { LogEvent } from '@windlass/api-client';
import { escapeControls } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { Failure } from '../../failure.ts';
import { disarmCommands } from '../../output.ts';
import type { Session } from '../../session.ts';
import { defined, type Owner, resolveOwner } from '../names.ts';

export type LogsOptions = {
  readonly follow?: true;
  readonly previous?: true;
  readonly allPods?: true;
  readonly timestamps?: true;
  readonly pod?: string;
  readonly run?: string;
  readonly revision?: number;
  readonly container?: string;
  readonly tail?: number;
  /** In milliseconds before now. */
  readonly since?: number;
};

type Source = { pods: readonly string[]; podCount: number; notice?: string | undefined };

/** The lines of a log, and where they come from. */
type Log = Source & {
  readonly container: string | null;
  /** Only if the lines are the saved ones of a degraded revision. */
  readonly savedRevision?: number;
  readonly lines: readonly string[];
};

function toLogQuery(options: LogsOptions) {
  const { previous, allPods, timestamps, pod, run, revision, container, tail, since } = options;
  const sinceSeconds = since === undefined ? undefined : Math.ceil(since / 1_000);
  const source = { previous, allPods, pod, run, revision, container };
  return defined({ ...source, timestamps, tailLines: tail, sinceSeconds });
}

export async function readLog(
  { api }: Session,
  { kind, name }: Owner,
  options: LogsOptions,
): Promise<Log> {
  const { data = '', response } = await api.GET(`/api/v1/${kind}s/{id}/logs`, {
    params: { path: { id: name }, query: toLogQuery(options) },
    parseAs: 'text',
  });
  const savedRevision = response.headers.get('x-saved-revision');
  return {
    pods: response.headers.get('x-pod')?.split(',') ?? [],
    podCount: Number(response.headers.get('x-pod-count')),
    notice: response.headers.get('x-notice') ?? undefined,
    container: response.headers.get('x-container'),
    ...(savedRevision !== null && { savedRevision: Number(savedRevision) }),
    lines: data === '' ? [] : data.replace(/\n$/, '').split('\n'),
  };
}

/** Returns the exit code. */
export async function logs(session: Session, text: string, options: LogsOptions): Promise<number> {
  const owner = await resolveOwner(session, text);
  if (options.follow) return followLog(session, owner, options);
  await printLog(session, owner, options);
  return 0;
}

async function printLog(session: Session, owner: Owner, options: LogsOptions): Promise<void> {
  const { io, out } = session;
  const log = await readLog(session, owner, options);
  reportPods(session, log, options);
  if (out.format !== undefined) out.print({ data: log, names: log.pods, lines: [] });
  else if (log.lines.length === 0) out.note('The log is empty.');
  else io.stdout(disarmCommands(`${log.lines.join('\n')}\n`, io));
}

/** Returns the exit code. */
async function followLog(session: Session, owner: Owner, options: LogsOptions): Promise<number> {
  const { api, out } = session;
  if (out.format === 'name') throw new Failure('usage', '--follow cannot be used with -o name.');
  const logOwner =
    owner.kind === 'database' ? { database: owner.name } : { deployment: owner.name };
  for await (const event of api.followLogs(logOwner, toLogQuery(options))) {
    switch (event.kind) {
      case 'ready':
        reportPods(session, event, options);
        break;
      case 'line':
        printLine(session, event.text);
        break;
      case 'warning':
        out.note(`${event.pod}: ${event.message}`);
        break;
      case 'end':
        return reportEnd(session, event, options);
      default:
        event satisfies never;
    }
  }
  return 0;
}

/** Says which pods are shown, if there are others that the user may expect. */
function reportPods({ out }: Session, source: Source, options: LogsOptions): void {
  const { pods, podCount, notice } = source;
  if (notice !== undefined) out.note(notice);
  if (pods.length >= podCount || options.pod !== undefined) return;
  const hint = options.allPods ? '' : ' Use --all-pods to see the rest.';
  out.note(`Showing ${pods.length} of ${podCount} pods: ${pods.join(', ')}.${hint}`);
}

/** Each log line becomes one output line, also with -o yaml, because JSON is valid YAML. */
function printLine({ io, out }: Session, text: string): void {
  const documentStart = out.format === 'yaml' ? '--- ' : '';
  const line = out.isData ? escapeControls(JSON.stringify({ line: text })) : text;
  io.stdout(disarmCommands(`${documentStart}${line}\n`, io));
}

/** Says why the stream has ended, and returns the exit code. */
function reportEnd(
  { out }: Session,
  { reason, message }: Extract<LogEvent, { kind: 'end' }>,
  options: LogsOptions,
): number {
  if (reason !== 'finished') {
    out.note(message);
    const isPermanent = reason === 'access-lost' || reason === 'preview-closed';
    return isPermanent ? ExitCode.Rejected : ExitCode.TryAgain;
  }
  const canRestart =
    !options.previous && options.run === undefined && options.revision === undefined;
  if (canRestart) out.note('The log has ended. If the container restarts, run the command again.');
  return 0;
}
