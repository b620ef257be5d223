/** What Ctrl+K finds. Each source has its own request, so a slow one delays no other. */
import { useQueries } from '@tanstack/react-query';
import { bodyOf } from '@windlass/api-client';
import { type Session, useSession } from '../session/session.ts';
import { getDatabaseState } from './format.ts';
import { listNamespacesOutsidePools, seesEverything } from './permissions.ts';
import { type Scope, useScope } from './scope.ts';
import { getLockPath, getPagePath } from './steps.ts';

type Hit = Readonly<Record<'label' | 'detail' | 'path', string>> & { readonly state?: string };

/** Per source. Typing another letter is quicker than reading more. */
const limit = 6;
/** Each one is a request to Kubernetes. The header's filter chooses others. */
const SECRET_NAMESPACES_MAX = 5;

type SearchHits = {
  readonly hits: readonly Hit[];
  /** True while any source is still loading. */
  readonly isLoading: boolean;
  /** True if any source has failed. */
  readonly hasFailed: boolean;
};

export function useSearchHits(text: string): SearchHits {
  const [scope] = useScope();
  const sources = listSources(useSession(), scope, text);
  const results = useQueries({
    queries: Object.entries(text === '' ? {} : sources).map(([key, read]) => ({
      queryKey: ['search', key],
      queryFn: ({ signal }: { signal: AbortSignal }) => read(signal),
      staleTime: 10_000,
    })),
  });
  const matches = ({ label }: Hit) => label.toLowerCase().includes(text.toLowerCase());
  return {
    hits: results.flatMap(({ data = [] }) => data.filter(matches).slice(0, limit)),
    isLoading: results.some(({ isPending }) => isPending),
    hasFailed: results.some(({ isError }) => isError),
  };
}

/** By cache key. The API searches the long lists, so their keys include the text. */
function listSources({ api, me }: Session, scope: Scope, text: string) {
  const params = { query: { search: text, limit } };
  const withPending = { query: { ...params.query, includePending: true } };
  const sources: Record<string, (signal: AbortSignal) => Promise<Hit[]>> = {};
  sources[`deployments ${text}`] = async (signal) =>
    (await bodyOf(api.GET('/api/v1/deployments', { params: withPending, signal }))).items.map(
      (it) => ({
        label: it.identifier,
        detail: `Deployment in ${it.namespace}`,
        path: `/deployments/${it.identifier}`,
        state: it.health,
      }),
    );
  sources[`databases ${text}`] = async (signal) =>
    (await bodyOf(api.GET('/api/v1/databases', { params, signal }))).items.map((it) => ({
      label: it.name,
      detail: `Database in ${it.namespace}`,
      path: `/databases/${it.name}`,
      state: getDatabaseState(it),
    }));
  const namespaces = listNamespacesOutsidePools(me).filter(
    ({ name, team }) => team && team === (scope.team ?? team) && name === (scope.namespace ?? name),
  );
  for (const { name: namespace } of namespaces.slice(0, SECRET_NAMESPACES_MAX)) {
    sources[`secrets ${namespace}`] = async (signal) => {
      const options = { params: { path: { namespace }, query: { limit: 100 } }, signal };
      const { items } = await bodyOf(api.GET('/api/v1/secrets/{namespace}', options));
      return items.map(({ name }) => ({
        label: name,
        detail: `Secret in ${namespace}`,
        path: `/secrets?namespace=${namespace}`,
      }));
    };
  }
  // The API denies members any other prefix, and would record each one in the audit trail.
  const mayMatch = ({ name, team }: (typeof namespaces)[number]) =>
    team && (text.startsWith(`${name}/`) || name.startsWith(text));
  const mayList = seesEverything(me) || me.namespaces.some(mayMatch);
  if (me.canListLocks && mayList && me.jobs.includes('locks')) {
    sources[`locks ${text}`] = async (signal) => {
      const options = { params: { query: { prefix: text, limit } }, signal };
      const { items } = await bodyOf(api.GET('/api/v1/locks', options));
      return items.map(({ key }) => ({ label: key, detail: 'Lock', path: getLockPath(key) }));
    };
  }
  if (seesEverything(me) && me.jobs.includes('streams')) {
    sources['streams'] = async (signal) =>
      (await bodyOf(api.GET('/api/v1/streams', { signal }))).applications.map(
        ({ name, stream }) => ({
          label: name,
          detail: `Consumer of the stream ${stream}`,
          path: getPagePath({ kind: 'stream', name }) ?? '/streams',
        }),
      );
  }
  return sources;
}
