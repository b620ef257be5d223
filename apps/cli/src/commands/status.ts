/** `status`, `why` and `whoami`. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { ExitCode } from '@windlass/errors';
import type { Session } from '../session.ts';
import { diagnosisLines, overviewLines } from '../text/diagnosis.ts';
import { aligned } from '../text/lines.ts';
import { notFound, splitName } from './names.ts';
import { watch } from './watch.ts';

/** One word, for shells. The API reads `lock-manager` as `lock manager`. */
function fullName({ kind, name }: Schemas['Diagnosis']): string {
  return `${kind}/${name.replaceAll(' ', '-')}`;
}

export async function status(session: Session, options: { readonly watch?: true }) {
  const read = async () => {
    const data = await bodyOf(session.api.GET('/api/v1/overview'));
    const names = data.problems.map(fullName);
    return { data, names, lines: overviewLines(data, session.place) };
  };
  if (options.watch) return watch(session, read);
  const view = await read();
  session.out.print(view);
  return view.data.problemCount > 0 ? ExitCode.Failure : 0;
}

export async function why({ api, out, place }: Session, text: string): Promise<void> {
  // The other kinds that `status -o name` prints.
  const { kind, name } = splitName(text.replace(/^(?:dead-letters|locks|windlass)\//, ''));
  const all = await bodyOf(api.GET('/api/v1/why/{name}', { params: { path: { name } } }));
  const items = all.items.filter((item) => item.kind === (kind ?? item.kind));
  if (items.length === 0 && all.note === null) throw notFound(kind ?? 'thing named', name);
  out.print({
    data: { ...all, items },
    names: items.map(fullName),
    lines: items.flatMap((item) => ['', ...diagnosisLines(item, place)]).slice(1),
    note: all.note,
  });
}

export async function whoami({ api, out, place }: Session): Promise<void> {
  const me = await api.me();
  const lines = aligned([
    ['API', place.url],
    ['user', `${me.userId} (${me.role})`],
    ['teams', me.teams.join(', ') || null],
    ['namespaces', me.namespaces.map(({ name }) => name).join(', ') || null],
  ]);
  out.print({ data: me, names: [me.userId], lines });
}
