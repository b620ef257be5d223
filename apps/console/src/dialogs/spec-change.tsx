/** What the forms that change a deployment share: a dry run while typing, and its preview. */
import { Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import type { Schemas } from '@windlass/api-client';
import { type ApiClient, ApiProblem, bodyOf } from '@windlass/api-client';
import { assert } from '@windlass/base';
import type { ReactNode } from 'react';
import { Failure, Loaded, Note } from '../components/page.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { hasStatus } from '../data/errors.ts';
import { capitalize } from '../data/format.ts';
import { useOnce } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { Changes } from './confirm.tsx';
import type { Accepted } from './dialog.ts';
import { usePreflight } from './preflight.tsx';
import { type BodyAndEtag, readBodyAndEtag } from './seen.ts';

/** Each dry run is a request to the cluster. */
const TYPING_PAUSE_MS = 400;

type SpecChange = {
  readonly method: 'PUT' | 'PATCH' | 'DELETE';
  /** The identifier; for PATCH, the ID of the request. */
  readonly id: string;
  /** Null: the deployment must not exist. */
  readonly etag: string | null;
  readonly body?: object;
};

type Problem = Pick<Schemas['DryRun']['problems'][number], 'field' | 'message' | 'next'>;

const renameId = (it: Problem) => (it.field === 'path.id' ? { ...it, field: 'name' } : it);

/** Unlike the deployment, its request also exists if it was never applied. */
export async function readRequest(
  api: ApiClient,
  identifier: string,
  signal: AbortSignal,
): Promise<BodyAndEtag<Schemas['DeploymentRequest']>> {
  const query = { identifier, limit: 1 };
  const { items } = await bodyOf(
    api.GET('/api/v1/deployments/requests', { params: { query }, signal }),
  );
  if (items[0] === undefined) throw new Error(`The deployment ${identifier} no longer exists.`);
  const params = { path: { id: items[0].id } };
  return readBodyAndEtag(api.GET('/api/v1/deployments/requests/{id}', { params, signal }));
}

function send(
  api: ApiClient,
  change: SpecChange,
  how: { idempotencyKey: string; query: { acceptRisk?: string } } | { signal: AbortSignal },
) {
  const { method, id, etag } = change;
  const isDryRun = 'signal' in how;
  const header = {
    ...(etag === null && { 'If-None-Match': '*' }),
    // The preview compares with the newest spec, even if the confirmation will then be outdated.
    ...(!isDryRun && {
      'X-Request-ID': how.idempotencyKey,
      ...(etag !== null && { 'If-Match': etag }),
    }),
  };
  const query = isDryRun ? ({ dryRun: 'server' } as const) : how.query;
  const init = { params: { path: { id }, header, query }, signal: isDryRun ? how.signal : null };
  if (method === 'DELETE') return bodyOf(api.DELETE('/api/v1/deployments/{id}', init));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the API checks each field
  const body = change.body as Schemas['PutDeploymentRequest'];
  if (method === 'PUT') return bodyOf(api.PUT('/api/v1/deployments/{id}', { ...init, body }));
  return bodyOf(api.PATCH('/api/v1/deployments/requests/{id}', { ...init, body }));
}

/** A change of a spec with the result of its dry run, and how to send it. */
type CheckedSpecChange = ReturnType<typeof useSpecChange>;

/** @param change null while the form is incomplete */
export function useSpecChange(change: SpecChange | null, accepted: Omit<Accepted, 'follow'>) {
  const { api } = useSession();
  const typed = JSON.stringify(change);
  const [settled] = useDebouncedValue(typed, TYPING_PAUSE_MS);
  const { data, error } = useOnce(['dry-run', typed === settled && typed], async (signal) => {
    if (change === null || typed !== settled) return null;
    const result = await send(api, change, { signal });
    assert('valid' in result, 'the API returns a dry run');
    return result;
  });
  const { canSend, query, findings } = usePreflight(data);
  const problems: readonly Problem[] = hasStatus(error, 412)
    ? [{ field: 'identifier', message: 'is taken by an existing deployment' }]
    : (data?.problems ?? (error instanceof ApiProblem ? error.errors.map(renameId) : []));
  const apply = async (ready: SpecChange, idempotencyKey: string): Promise<Accepted> => {
    const result = await send(api, ready, { idempotencyKey, query }).catch((cause: unknown) => {
      // For a creation, there is no newer version to review.
      throw ready.etag === null && hasStatus(cause, 412)
        ? new Error(cause.detail, { cause })
        : cause;
    });
    assert('revision' in result, 'the API returns a request');
    const { id, revision, identifier } = result;
    const follow = { kind: 'request', id, revision } as const;
    return { path: `/deployments/${identifier}`, ...accepted, follow };
  };
  return {
    isIncomplete: change === null,
    result: { data: data ?? undefined, error },
    problems,
    findings,
    /** The error for the input of these fields. */
    findError: (fields: RegExp) => {
      const problem = problems.find(({ field }) => fields.test(field ?? ''));
      return problem && capitalize(problem.message);
    },
    /** For `Confirm`. Null until this very change has passed its dry run. */
    change: change && canSend ? (idempotencyKey: string) => apply(change, idempotencyKey) : null,
  };
}

export function Preview(props: {
  readonly of: CheckedSpecChange;
  /** What to do while the form is incomplete. */
  readonly hint: string;
  /** The fields whose errors are shown at their inputs. */
  readonly marked?: RegExp | undefined;
  /** Replaces the list of changes. */
  readonly children?: ReactNode;
}) {
  const { isIncomplete, result, problems } = props.of;
  const others = problems.filter(({ field }) => !props.marked?.test(field ?? ''));
  return (
    <PreviewBox>
      {isIncomplete && <Note>{props.hint}</Note>}
      {others.length < problems.length && <Failure>Correct the marked fields.</Failure>}
      {others.map(({ field, message }) => (
        <Failure key={`${field} ${message}`}>
          {field && <code>{field}</code>} {message}
        </Failure>
      ))}
      <StepCommands steps={problems.flatMap(({ next = [] }) => next)} />
      {!isIncomplete && problems.length === 0 && (
        <Loaded once result={result}>
          {({ changes, diff, runsRelease }) => (
            <>
              {props.children ?? (
                <Changes
                  of={changes}
                  empty={
                    diff.length > 0
                      ? 'The spec stays the same. Edits made in the cluster will be reverted.'
                      : 'Nothing would change.'
                  }
                />
              )}
              {runsRelease && <Note>The release command runs before new pods start.</Note>}
              <Text data-tone="healthy" mt="xs">
                ✓ The cluster would accept this change.
              </Text>
            </>
          )}
        </Loaded>
      )}
      {props.of.findings}
    </PreviewBox>
  );
}

export function PreviewBox({ children }: { readonly children: ReactNode }) {
  return (
    <div className="preview">
      <Text fw={600} mb="xs">
        Preview
      </Text>
      {children}
    </div>
  );
}
