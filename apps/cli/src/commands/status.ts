/** `status`, `why` and `whoami`. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { ExitCode } from '@windlass/errors';
import { isProblem } from '../failure.ts';
import type { Session } from '../session.ts';
import { diagnosisLines, overviewLines } from '../text/diagnosis.ts';
import { aligned } from '../text/lines.ts';
import { notFound, preferWait, splitName } from './names.ts';
import { watch } from './watch.ts';

/** One word, for shells. The API reads `lock-manager` as `lock manager`. */
function fullName({ kind, name }: Schemas['Diagnosis']): string {
  return `${kind}/${name.replaceAll(' ', '-')}`;
}

export async function status(session: Session, options: { readonly watch?: true }) {
  const read = async () => {
    const data = await bodyOf(session.api.GET('/api/v1/overview', { params: preferWait }));
    const names = data.problems.map(fullName);
    return { data, names, lines: overviewLines(data, session.endpoint) };
  };
  if (options.watch) return watch(session, read);
  const view = await read();
  session.out.print(view);
  return view.data.problemCount > 0 ? ExitCode.Failure : 0;
}

export async function why({ api, out, endpoint }: Session, text: string): Promise<void> {
  // The other kinds that `status -o name` prints.
  const { kind, name } = splitName(text.replace(/^(?:dead-letters|locks|windlass)\//, ''));
  const read = async (expectedKind: string | null, key: string) => {
    const params = { ...preferWait, path: { name: key } };
    const all = await bodyOf(api.GET('/api/v1/why/{name}', { params }));
    return { ...all, items: all.items.filter((item) => item.kind === (expectedKind ?? item.kind)) };
  };
  let all = await orError(read(kind, name));
  // The key of a lock can look like a kind and a name, such as db/migration.
  if (name !== text && (all instanceof Error || all.items.length === 0)) {
    const lock = await orError(read('locks', text));
    if (!(lock instanceof Error) && lock.items.length > 0) all = lock;
  }
  if (all instanceof Error) throw all;
  const { items } = all;
  if (items.length === 0 && all.note === null) throw notFound(kind ?? 'resource named', name);
  out.print({
    data: all,
    names: items.map(fullName),
    lines: items.flatMap((item) => ['', ...diagnosisLines(item, endpoint)]).slice(1),
    note: all.note,
  });
}

/** Returns the error if the API doesn't find the name. */
function orError<Value>(call: Promise<Value>): Promise<Value | Error> {
  return call.catch((error: unknown) => {
    if (isProblem(error, 'not-found')) return error;
    throw error;
  });
}

export async function whoami({ api, out, endpoint }: Session): Promise<void> {
  const me = await api.me();
  const lines = aligned([
    ['API', endpoint.url],
    ['user', `${me.userId} (${me.role})`],
    ['teams', me.teams.join(', ') || null],
    ['namespaces', me.namespaces.map(({ name }) => name).join(', ') || null],
  ]);
  out.print({ data: me, names: [me.userId], lines });
}
