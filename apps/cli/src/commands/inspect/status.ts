/** `status`, `why` and `whoami`. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import { ExitCode } from '@windlass/errors';
import { orNull, toFailure } from '../../failure.ts';
import { isInPool } from '../../previews.ts';
import type { Session } from '../../session.ts';
import { diagnosisLines, overviewLines } from '../../text/diagnosis.ts';
import { aligned } from '../../text/lines.ts';
import {
  assertAccess,
  isPlainName,
  lookUpName,
  notFound,
  preferWait,
  qualifyInSession,
  splitName,
} from '../names.ts';
import { watch } from './watch.ts';

/** Without spaces, for use in a shell. The API reads `lock-manager` as `lock manager`. */
function fullName({ kind, name }: Schemas['Diagnosis']): string {
  return `${kind}/${name.replaceAll(' ', '-')}`;
}

export async function status(
  session: Session,
  options: { readonly watch?: true },
): Promise<number> {
  const inPool = await findPoolNamespace(session);
  const read = async () => {
    // A default namespace must not hide a problem.
    const needsFilter = session.hasNamespaceOption && inPool === null;
    const data = await (needsFilter ? readNamespace(session) : readOverview(session, inPool));
    if (session.hasNamespaceOption && data.problemCount === 0) await assertAccess(session);
    const names = data.problems.map(fullName);
    return { data, names, lines: overviewLines(data, session.endpoint) };
  };
  if (options.watch) return watch(session, read);
  const view = await read();
  session.out.print(view);
  return view.data.problemCount > 0 ? ExitCode.Failure : 0;
}

function readOverview({ api }: Session, namespace: string | null): Promise<Schemas['Overview']> {
  const params = { ...preferWait, query: namespace === null ? {} : { namespace } };
  return bodyOf(api.GET('/api/v1/overview', { params }));
}

/** The overview of all namespaces only has their newest changes, and a name may lack its namespace. */
async function readNamespace(session: Session): Promise<Schemas['Overview']> {
  const [all, { changes }] = await Promise.all([
    readOverview(session, null),
    readOverview(session, session.namespace),
  ]);
  return { ...selectProblems(all, session.namespace), changes };
}

/** The namespace of --preview or -n, if it is in a pool. The overview only shows those on request. */
async function findPoolNamespace(session: Session): Promise<string | null> {
  const { namespace, hasNamespaceOption, preview } = session;
  if (preview !== null) return preview.namespace;
  if (!hasNamespaceOption || namespace === null) return null;
  // `status` must work while PostgreSQL is down. The overview then reports that.
  return (await isInPool(session, namespace).catch(() => false)) ? namespace : null;
}

export async function why(session: Session, text: string): Promise<void> {
  const { api, out, endpoint } = session;
  // The other kinds that `status -o name` prints.
  const { kind, name } = splitName(text.replace(/^(?:dead-letters|locks|windlass)\//, ''));
  const read = async (expectedKind: string | null, key: string) => {
    const params = { ...preferWait, path: { name: key } };
    const all = await bodyOf(api.GET('/api/v1/why/{name}', { params }));
    const items = all.items.filter(
      (item) =>
        item.kind === (expectedKind ?? item.kind) &&
        (key.includes('.') || isInNamespace(item, session.namespace)),
    );
    return { ...all, items };
  };
  const keys = new Set([...(await listIdentifiers(session, kind, name)), name]);
  const reads = [...keys].map((key) => orNull(read(kind, key)));
  // A key that matches nothing fails if locks can't be read. That must not hide what another found.
  const found = await Promise.all(reads.map((each) => each.catch(() => null)));
  const results = found.some((each) => each?.items.length) ? found : await Promise.all(reads);
  // Both forms of a name can find the same resource.
  const diagnoses = results.flatMap((each) => each?.items ?? []);
  let all = {
    items: [...new Map(diagnoses.map((each) => [fullName(each), each])).values()],
    note: results.find((each) => each?.note)?.note ?? null,
  };
  // The key of a lock can look like a kind and a name, such as db/migration.
  if (name !== text && all.items.length === 0) {
    const lock = await orNull(read('locks', text));
    if (lock !== null && lock.items.length > 0) all = lock;
  }
  const { items } = all;
  if (items.length === 0 && all.note === null) {
    await assertAccess(session, name);
    throw notFound(kind ?? 'resource', name, session.namespace);
  }
  out.print({
    data: all,
    names: items.map(fullName),
    lines: items.flatMap((item) => ['', ...diagnosisLines(item, endpoint)]).slice(1),
    note: all.note,
  });
}

/** The deployment and the database that a plain name can stand for. */
async function listIdentifiers(session: Session, kind: string | null, name: string) {
  if (session.namespace !== null || !isPlainName(name)) return [qualifyInSession(session, name)];
  const kinds = (['deployment', 'database'] as const).filter((each) => each === (kind ?? each));
  try {
    const found = await Promise.all(kinds.map((each) => lookUpName(session, name, { kind: each })));
    return found.map((each) => each.name);
  } catch (error) {
    // Unlike this search, /why works while PostgreSQL is down.
    if (toFailure(error, session.advice).exitCode === ExitCode.TryAgain) return [];
    throw error;
  }
}

function selectProblems(all: Schemas['Overview'], namespace: string | null): Schemas['Overview'] {
  const problems = all.problems.filter((each) => isInNamespace(each, namespace));
  // The API only lists the worst problems. The others may be in this namespace.
  const unlisted = all.problemCount - all.problems.length;
  const problemCount = problems.length + unlisted;
  const count = `${unlisted > 0 ? 'Up to ' : ''}${formatCount(problemCount, 'problem')}`;
  const summary = `${count} in ${namespace}. In all namespaces: ${all.summary}`;
  return { ...all, summary, problems, problemCount };
}

/** Locks, streams and Windlass itself have no namespace, and concern all of them. */
function isInNamespace(
  { namespace }: { namespace: string | null },
  selected: string | null,
): boolean {
  return namespace === null || namespace === (selected ?? namespace);
}

export async function whoami({
  api,
  out,
  endpoint,
}: Pick<Session, 'api' | 'out' | 'endpoint'>): Promise<void> {
  const me = await api.me();
  const pools = new Set(
    me.namespaces.flatMap(({ pool, role }) => (pool ? `${pool} (${role})` : [])),
  );
  const namespaces = me.namespaces
    .filter(({ pool }) => pool === undefined)
    .map(({ name, role }) => `${name} (${role ?? 'shared'})`);
  const lines = aligned([
    ['API', endpoint.url],
    ['user', `${me.userId} (${me.role})`],
    ['teams', me.teams.join(', ') || null],
    ...(endpoint.namespace ? [['namespace', endpoint.namespace]] : []),
    ['namespaces', namespaces.join(', ') || null],
    ...(pools.size > 0 ? [['pools', [...pools].join(', ')]] : []),
  ]);
  out.print({ data: me, names: [me.userId], lines });
  for (const warning of me.warnings ?? []) out.note(`warning: ${warning}`);
}
