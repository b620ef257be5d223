/** Creates the API client, fetches the current user, and detects an expired session. */
import { Button, Group, Text } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { type ApiClientOptions, ApiProblem, createApiClient } from '@windlass/api-client';
import { type ReactNode, useMemo, useState } from 'react';
import { apiUrl } from '../data/api-url.ts';
import { syncClock } from '../data/now.ts';
import { Notice } from './notice.tsx';
import { SessionContext } from './session.ts';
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
  const [api] = useState(() =>
    createApiClient({
      ...credentials,
      baseUrl: apiUrl,
      deadlineMs: callDeadlineMs,
      fetch: (request) => fetchInSession(request, setExpired),
    }),
  );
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
    return { api, me, region: here?.name ?? null, otherRegions, signOut };
  }, [api, me, regions, signOut]);

  if (session === null) return <NoSession problem={problem} signOut={signOut} />;
  return (
    <SessionContext value={session}>
      {isExpired && (
        <Group role="alert" className="frame" py="sm" gap="0.5rem 1rem">
          <Text fw={600} c="var(--warning-text)">
            Your session has expired, so this page is no longer updated.
          </Text>
          <Button onClick={() => location.reload()}>Sign in again</Button>
        </Group>
      )}
      {children}
    </SessionContext>
  );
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

function NoSession({
  problem,
  signOut,
}: { readonly problem: Error | null } & Pick<SignedInProps, 'signOut'>) {
  if (problem === null) return <Notice title="Loading…" />;
  if (!(problem instanceof ApiProblem)) {
    return <Notice title="Windlass" problem="The API is unreachable. Retrying…" />;
  }
  if (problem.status >= 429) {
    return (
      <Notice title="Windlass" problem={`${problem.detail} Retrying…`}>
        <a href={`${apiUrl}/runbooks/`}>Runbooks</a>
      </Notice>
    );
  }
  return (
    <Notice title="Access denied" problem={problem.detail}>
      {signOut === null && (
        <Text>
          The console needs a proxy that signs you in, or CONSOLE_CLIENT_ID in the API's settings.
        </Text>
      )}
      <Button onClick={signOut ?? (() => location.reload())}>
        {signOut === null ? 'Try again' : 'Sign out'}
      </Button>
    </Notice>
  );
}
