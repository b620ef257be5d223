/** Creates the API client, fetches the current user, and detects an expired session. */
import { Anchor, Button, Text, VisuallyHidden } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { type ApiClientOptions, ApiProblem, createApiClient } from '@windlass/api-client';
import { type ReactNode, useMemo, useState } from 'react';
import { apiUrl } from '../data/api-url.ts';
import { syncClock } from '../data/now.ts';
import { useOverviewFrom } from '../data/overview.ts';
import { Notice } from './notice.tsx';
import { type Session, SessionContext } from './session.ts';
import type { ConsoleSettings } from './settings.ts';

export const retryIntervalMs = 5_000;
/** Teams and connected systems rarely change. */
const meIntervalMs = 30_000;
/** Includes the client's retries. Short, so that the page reports an outage quickly. */
const callDeadlineMs = 8_000;

type SignedInProps = Pick<ConsoleSettings, 'regions'> & {
  /** Only the initial value is used. */
  readonly credentials: Pick<ApiClientOptions, 'userId' | 'token'>;
  readonly signOut: (() => void) | null;
  readonly children: ReactNode;
};

export function SignedIn({ credentials, regions, signOut, children }: SignedInProps) {
  const [isExpired, setExpired] = useState(false);
  const [problem, setProblem] = useState<Error | null>(null);
  const [clients] = useState(() => createClients(credentials, setExpired));
  const { api } = clients;
  const { data: me, error } = useQuery({
    queryKey: ['session', 'me'],
    queryFn: ({ signal }) => api.me({ signal }),
    retry: false,
    refetchInterval: ({ state }) => (state.data === undefined ? retryIntervalMs : meIntervalMs),
  });
  // A query without data forgets its error during each new attempt.
  if (error !== null && error !== problem) setProblem(error);
  const session = useMemo(() => {
    if (me === undefined) return null;
    const here = regions.find(({ url }) => url === `${apiUrl}/console/`);
    const otherRegions = regions.filter((each) => each !== here);
    return { ...clients, me, region: here?.name ?? null, otherRegions, isExpired, signOut };
  }, [clients, me, regions, isExpired, signOut]);

  if (session === null) {
    return problem ? <NoSession problem={problem} signOut={signOut} /> : <Starting api={api} />;
  }
  return <SessionContext value={session}>{children}</SessionContext>;
}

function createClients(
  credentials: SignedInProps['credentials'],
  setExpired: (isExpired: boolean) => void,
): Pick<Session, 'api' | 'globalApi' | 'connectToPreview'> {
  const options: ApiClientOptions = {
    ...credentials,
    baseUrl: apiUrl,
    deadlineMs: callDeadlineMs,
    fetch: (request) => fetchInSession(request, setExpired),
  };
  const api = createApiClient(options);
  return {
    api,
    globalApi: api,
    connectToPreview: (id) => createApiClient({ ...options, headers: { 'x-preview-id': id } }),
  };
}

/** When their session ends, proxies redirect to a login page, or send it with 401 or 403. */
async function fetchInSession(
  request: Request,
  setExpired: (isExpired: boolean) => void,
): Promise<Response> {
  const response = await fetch(request);
  syncClock(response);
  const isJson = response.headers.get('content-type')?.includes('json') === true;
  if (response.ok) setExpired(false);
  if (response.status === 401) setExpired(true);
  if (response.type !== 'opaqueredirect' && (response.status !== 403 || isJson)) return response;
  setExpired(true);
  const problem = {
    code: 'unauthenticated',
    title: 'Not signed in',
    detail: 'Your session has expired.',
  };
  return Response.json(problem, { status: 401 });
}

/** Every page needs the overview, so its request doesn't wait for /me. */
function Starting({ api }: Pick<Session, 'api'>) {
  useOverviewFrom(api);
  return <VisuallyHidden>Loading…</VisuallyHidden>;
}

function NoSession({
  problem,
  signOut,
}: { readonly problem: Error } & Pick<SignedInProps, 'signOut'>) {
  if (!(problem instanceof ApiProblem)) {
    return <Notice title="No connection" problem="The API is unreachable. Retrying…" />;
  }
  if (problem.status === 429 || problem.status >= 500) {
    return (
      <Notice title="Windlass is unavailable" problem={`${problem.detail} Retrying…`}>
        <Anchor href={`${apiUrl}/runbooks/`}>Runbooks</Anchor>
      </Notice>
    );
  }
  return (
    <Notice title="Access denied" problem={problem.detail}>
      {signOut === null && problem.code !== 'headers-too-large' && (
        <Text>
          The console needs a proxy that signs you in, or AUTH_MODE=jwt in the API's settings.
        </Text>
      )}
      <Button variant="filled" onClick={signOut ?? (() => location.reload())}>
        {signOut === null ? 'Try again' : 'Sign out'}
      </Button>
    </Notice>
  );
}
