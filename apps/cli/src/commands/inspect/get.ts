/** `get`: one reader per kind. program/kinds.ts has checked the arguments. */

import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatAddress } from '@windlass/base';
import { formatIdentifier } from '@windlass/team-model';
import { Failure } from '../../failure.ts';
import type { View } from '../../output.ts';
import { findPreview, listPreviews } from '../../previews.ts';
import type { KindName } from '../../program/kinds.ts';
import type { Session } from '../../session.ts';
import * as tables from '../../text/columns.ts';
import { diagnosisLines } from '../../text/diagnosis.ts';
import { ago, aligned, changeLines, type Line, toTableLines } from '../../text/lines.ts';
import { commandLine, type Endpoint, formatSteps } from '../../text/next-steps.ts';
import { restoreTestLines } from '../../text/restore-tests.ts';
import { findLock } from '../locks.ts';
import {
  assertAccess,
  defined,
  notFound,
  type Owner,
  parseName,
  qualifyInSession,
  resolveName,
  resolveOwner,
  splitName,
  withId,
} from '../names.ts';
import { watch } from './watch.ts';

export type GetOptions = {
  readonly watch?: true;
  readonly allNamespaces?: true;
  readonly team?: string;
  readonly user?: string;
  readonly health?: string;
  readonly search?: string;
  readonly replayable?: true;
  readonly scope?: 'REGIONAL' | 'GLOBAL';
  readonly prefix?: string;
  readonly waited?: true;
  readonly readOnly?: true;
  /** In milliseconds before now. */
  readonly since?: number;
  readonly limit?: number;
};

/** `name` is empty if none was given. */
type Query = GetOptions & { readonly name: string; readonly revision: number | undefined };
type Reader = (
  session: Session,
  query: Query & { readonly namespace: string | undefined },
) => Promise<View>;

/** The API's largest page. */
const PAGE = { limit: 200 };
/** Histories are unbounded, so only the newest entries are shown by default. */
const HISTORY_LIMIT = 50;
const LIST_LIMIT = 10_000;

/** The kinds whose argument is the name of a deployment or database. */
const owners: Partial<Record<KindName, Owner['kind']>> = {
  deployments: 'deployment',
  revisions: 'deployment',
  runs: 'deployment',
  jobs: 'deployment',
  databases: 'database',
  operations: 'database',
  backups: 'database',
  drift: 'database',
  connection: 'database',
  credentials: 'database',
};

export async function get(given: Session, kind: KindName, typed: Query): Promise<void> {
  const session = typed.allNamespaces
    ? { ...given, namespace: null, hasNamespaceOption: false }
    : given;
  const owner = typed.name === '' ? undefined : owners[kind];
  const name = owner ? await resolveName(session, owner, typed.name, 'reader') : typed.name;
  const query = { ...typed, name, namespace: session.namespace ?? undefined };
  const read = async () => {
    const view = await readers[kind](session, query);
    if (kind in owners && name === '' && view.names.length === 0) await assertAccess(session);
    return view;
  };
  if (query.watch) await watch(session, read);
  else session.out.print(await read());
}

export async function toListView<Item>(
  { name, columns, tone }: tables.Table<Item>,
  source: AsyncIterable<Item> | Iterable<Item>,
  limit = LIST_LIMIT,
): Promise<View & { readonly data: { readonly items: readonly Item[] } }> {
  const items: Item[] = [];
  let note: string | null = null;
  for await (const item of source) {
    if (items.length === limit) {
      note = `Showing the first ${limit} results. Use --limit to see more.`;
      break;
    }
    items.push(item);
  }
  return {
    data: { items },
    names: items.map(name),
    lines: toTableLines(items, columns, Date.now(), tone),
    note: items.length === 0 ? 'No resources found.' : note,
  };
}

function one<Item>(table: tables.Table<Item>, item: Item, more: readonly Line[] = []): View {
  const row = toTableLines([item], table.columns, Date.now(), table.tone);
  const lines = more.length === 0 ? row : [...row, '', ...more];
  return { data: item, names: [table.name(item)], lines };
}

/** Parses `--health`: a comma-separated, case-insensitive list. */
function parseHealths<Health extends string>(all: readonly Health[], text: string | undefined) {
  return text?.split(',').map((word) => {
    const health = all.find((each) => each.toLowerCase() === word.toLowerCase());
    if (health !== undefined) return health;
    throw new Failure('usage', `--health must be one of ${all.join(', ').toLowerCase()}.`);
  });
}

const deploymentHealths = [
  'Healthy',
  'Progressing',
  'Degraded',
  'Suspended',
  'Stopped',
  'Missing',
  'Deleting',
  'Unknown',
] as const;
const databaseHealths = [
  'healthy',
  'degraded',
  'unhealthy',
  'provisioning',
  'halted',
  'unknown',
  'missing',
] as const;

const readers: Readonly<Record<KindName, Reader>> = {
  deployments: async ({ api }, { name, namespace, team, user, search, limit, ...rest }) => {
    if (name !== '') {
      const call = api.GET('/api/v1/deployments/{id}', withId(name));
      const deployment = await bodyOf(call);
      const path = '/api/v1/deployments/{id}/ingress';
      const ingress = deployment.url ? await bodyOf(api.GET(path, withId(name))) : null;
      const lines = [...ingressLines(deployment.url, ingress), ...driftLines(deployment)];
      return { ...one(tables.deployments, deployment, lines), data: { ...deployment, ingress } };
    }
    const health = parseHealths(deploymentHealths, rest.health);
    const query = defined({ ...PAGE, namespace, team, user, search, health, includePending: true });
    return toListView(tables.deployments, api.list('/api/v1/deployments', { query }), limit);
  },
  revisions: async ({ api, endpoint }, { name, revision, limit = HISTORY_LIMIT }) => {
    const path = { id: name };
    const history = api.list('/api/v1/deployments/{id}/history', { path, query: PAGE });
    if (revision === undefined) return toListView(tables.revisions, history, limit);
    for await (const each of history) {
      if (each.revision !== revision) continue;
      const warnings = each.warnings.map(({ message }) => `warning: ${message}`);
      const details = [
        ...changeLines(each.changes),
        ...warnings,
        ...formatSteps(each.error?.next, endpoint),
      ];
      return one(tables.revisions, each, [...details, ...degradedLines(name, each, endpoint)]);
    }
    throw new Failure('not-found', `${formatIdentifier(name)} has no revision ${revision}.`);
  },
  jobs: async ({ api }, { name, namespace, team, user }) => {
    const query = defined({ ...PAGE, namespace, team, user });
    const found =
      name === ''
        ? api.list('/api/v1/deployments', { query })
        : [await bodyOf(api.GET('/api/v1/deployments/{id}', withId(name)))];
    async function* listJobs() {
      for await (const { jobs, identifier: deployment, namespace: where } of found)
        yield* jobs.map((job) => ({ deployment, namespace: where, ...job }));
    }
    return toListView(tables.jobs, listJobs());
  },
  pods: async (session, query) => {
    const { kind, name } = await resolveOwner(session, query.name);
    const params = { path: { id: name }, query: { usage: true } };
    const { items, note } = await bodyOf(session.api.GET(`/api/v1/${kind}s/{id}/pods`, { params }));
    return { ...(await toListView(tables.pods, items)), ...(note && { note }) };
  },
  events: async (session, query) => {
    const { kind, name } = await resolveOwner(session, query.name);
    const { items } = await bodyOf(session.api.GET(`/api/v1/${kind}s/{id}/events`, withId(name)));
    return toListView(tables.events, items);
  },
  runs: async ({ api }, { name }) => {
    const { items } = await bodyOf(api.GET('/api/v1/deployments/{id}/runs', withId(name)));
    return toListView(tables.runs, items);
  },
  previews: async (session, { name }) => {
    if (name !== '') return one(tables.previews, await findPreview(session, name));
    const all = await listPreviews(session);
    const names = all.filter((each) => each.name !== null).map(tables.previews.name);
    return { ...(await toListView(tables.previews, all)), names };
  },
  databases: async ({ api, endpoint }, { name, namespace, team, user, search, limit, ...rest }) => {
    if (name !== '') {
      const database = await bodyOf(api.GET('/api/v1/databases/{id}', withId(name)));
      const details = [
        ...usageLines(database),
        '',
        ...restoreTestLines(database, endpoint, Date.now()),
      ];
      return one(tables.databases, database, details);
    }
    const health = parseHealths(databaseHealths, rest.health);
    const query = defined({ ...PAGE, namespace, team, user, search, health });
    return toListView(tables.databases, api.list('/api/v1/databases', { query }), limit);
  },
  operations: async ({ api, endpoint }, { name, limit = HISTORY_LIMIT }) => {
    const options = { ...withId(name).params, query: PAGE };
    const operations = api.list('/api/v1/databases/{id}/operations', options);
    const view = await toListView(tables.operations, operations, limit);
    const steps = view.data.items.flatMap(({ id, next }) =>
      next === undefined ? [] : ['', `Operation ${id}:`, ...formatSteps(next, endpoint)],
    );
    return { ...view, lines: [...view.lines, ...steps] };
  },
  backups: async ({ api }, { name, limit }) => {
    const data = await bodyOf(api.GET('/api/v1/databases/{id}/backups', withId(name)));
    const view = await toListView(tables.backups, data.items, limit);
    const lines = [...view.lines, ...recoveryWindowLines(data)];
    return { ...view, data: { ...data, items: data.items.slice(0, view.names.length) }, lines };
  },
  drift: async ({ api }, { name }) => {
    const { items } = await bodyOf(api.GET('/api/v1/databases/{id}/drift', withId(name)));
    return toListView(tables.drift, items);
  },
  connection: async ({ api }, { name }) => {
    const data = await bodyOf(api.GET('/api/v1/databases/{id}/connection', withId(name)));
    const { host, port, external } = data;
    const lines = aligned([
      ['internal', `${host}:${port}`],
      ['external', external && formatAddress(external.host, external.port)],
      ['database', data.database],
      ['secret', data.secret.name],
    ]);
    return { data, names: [host], lines };
  },
  credentials: async ({ api }, { name, readOnly }) => {
    const route = readOnly ? 'read-only/credentials' : 'credentials';
    const data = await bodyOf(api.GET(`/api/v1/databases/{id}/${route}`, withId(name)));
    return { data, names: [data.username], lines: aligned(Object.entries(data)) };
  },
  engines: async ({ api }) =>
    toListView(tables.engines, (await bodyOf(api.GET('/api/v1/databases/engines'))).items),
  'dead-letters': async ({ api }, { name, replayable, search, limit }) => {
    if (name !== '') {
      const letter = await bodyOf(api.GET('/api/v1/dead-letters/{id}', withId(name)));
      return one(tables.deadLetters, letter);
    }
    const query = defined({ ...PAGE, replayable, reason: search });
    return toListView(tables.deadLetters, api.list('/api/v1/dead-letters', { query }), limit);
  },
  locks: async (session, { name, scope = 'REGIONAL', prefix, waited, limit }) => {
    if (name !== '') {
      const lock = await findLock(session, scope, name);
      const holders = lock.mode === 'exclusive' ? [] : lock.holders.map(({ summary }) => summary);
      return one(tables.locks, lock, holders);
    }
    const query = defined({ ...PAGE, scope, prefix, waited });
    return toListView(tables.locks, session.api.list('/api/v1/locks', { query }), limit);
  },
  'lock-nodes': async ({ api }, { scope }) => {
    const params = { query: defined({ scope }) };
    const data = await bodyOf(api.GET('/api/v1/locks/cluster', { params }));
    const { names, lines } = await toListView(tables.lockNodes, [...data.nodes, ...data.regions]);
    return { data, names, lines: [data.summary, ...lines] };
  },
  streams: async (session, { name }) => {
    const streams = await bodyOf(session.api.GET('/api/v1/streams'));
    const { state, summary, applications } = streams;
    const note = state === 'current' && applications.length > 0 ? null : summary;
    if (name === '') return { ...(await toListView(tables.streams, applications)), note };
    const application = applications.find((each) => each.name === parseName('stream', name));
    if (application === undefined) throw notFound('stream application', name);
    const names = [tables.streams.name(application)];
    return { data: application, names, lines: streamDetails(session, application), note };
  },
  audit: async (session, { name, user, since, limit = HISTORY_LIMIT }) => {
    const target = name === '' ? undefined : toAuditTarget(session, name);
    const from = since === undefined ? undefined : new Date(Date.now() - since).toISOString();
    const query = defined({ ...PAGE, user, target, since: from });
    return toListView(tables.audit, session.api.list('/api/v1/audit', { query }), limit);
  },
};

/** The audit trail has no kinds, and names a secret as NAMESPACE/NAME. */
function toAuditTarget(session: Session, text: string): string {
  if (text.startsWith('secret/') && session.namespace !== null)
    return text.replace('secret', session.namespace);
  // Short kinds are left alone, because `db/migration` is more likely the key of a lock.
  const name = /^(?:deployment|database)\//.test(text) ? splitName(text).name : text;
  return qualifyInSession(session, name);
}

function ingressLines(url: string | null, ingress: Schemas['IngressStatus'] | null): string[] {
  if (ingress === null) return [];
  const { state, expiresAt, message, issuer, issuerNote } = ingress.certificate;
  const records = ingress.dnsRecords.map(({ type, value }) => `${value} (${type} record)`);
  const expiry = expiresAt ? ` (expiry: ${expiresAt.slice(0, 10)})` : '';
  return aligned([
    ['URL', url],
    ['DNS target', records.join(', ') || `unknown. ${ingress.note}`],
    ['Certificate', `${state.replaceAll('-', ' ')}${expiry}${message ? `. ${message}` : ''}`],
    ['Issuer', [issuer, issuerNote].filter(Boolean).join('. ') || null],
  ]);
}

function degradedLines(
  name: string,
  { revision, degraded }: Schemas['Revision'],
  endpoint: Endpoint,
): string[] {
  if (degraded === undefined) return [];
  const cause = `Degraded ${ago(degraded.at, Date.now())} (${degraded.reason}). ${degraded.message}`;
  const logs = commandLine(endpoint, 'logs', { name }, '--revision', revision);
  return degraded.hasLog ? [cause, `next: ${logs}`] : [cause];
}

function driftLines({ outsideChanges }: Schemas['Deployment']): string[] {
  return outsideChanges.map(({ manager, fields }) => `${manager} changed ${fields.join(', ')}`);
}

function usageLines({ usage }: Schemas['Database']): string[] {
  const { disk, activity, connectionsExhausted, note } = usage;
  return aligned([
    ['Disk', disk?.summary ?? 'unknown'],
    ['Connections', connectionsExhausted ? 'all in use' : (activity?.summary ?? 'unknown')],
    ...(note === null ? [] : [['Note', note]]),
  ]);
}

function recoveryWindowLines(list: Schemas['BackupList']): readonly Line[] {
  const { archive, earliestRestoreAt: from, latestRestoreAt: to } = list;
  if (!archive) return [];
  const lines = aligned([
    ['archive', archive],
    ['earliest restore', from ?? 'none: no backup has completed'],
    ['latest restore', from && (to ?? 'none so far: restore without --time')],
    ['new changes', list.isArchiving ? 'are archived' : 'are NOT archived'],
  ]);
  return ['', ...lines];
}

function streamDetails({ endpoint }: Session, application: Schemas['StreamApplication']): Line[] {
  const nowMs = Date.now();
  const unread = application.unread.map(({ name }) => name).join(', ');
  return [
    diagnosisLines({ ...application.diagnosis, next: [] }, endpoint),
    toTableLines(application.workers, tables.workers, nowMs),
    unread === '' ? [] : [`Unassigned shards: ${unread}`],
    toTableLines(application.behind, tables.behind, nowMs),
    toTableLines(application.moves, tables.moves, nowMs),
  ]
    .flatMap((section) => (section.length === 0 ? [] : ['', ...section]))
    .slice(1);
}
