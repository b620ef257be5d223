import { Button, Group, Text, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { type ApiClient, bodyOf, type Schemas } from '@windlass/api-client';
import { assert } from '@windlass/base';
import { formatIdentifier, toNameArguments } from '@windlass/team-model';
import { useState } from 'react';
import { Failure, Loaded, Note } from '../components/page.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { Ago, UserName } from '../components/text.tsx';
import { formatValue } from '../data/format.ts';
import { useOnce } from '../data/poll.ts';
import { findRevision } from '../data/revisions.ts';
import { useSession } from '../session/session.ts';
import { Changes, Confirm, Frame, Warning } from './confirm.tsx';
import { type DialogProps, useDialogs } from './dialog.ts';
import { usePreflight } from './preflight.tsx';
import { readBodyAndEtag, useSeen } from './seen.ts';
import { PreviewBox } from './spec-change.tsx';

type Change = DialogProps<'deployment'>;

/** Each dry run is a request to the cluster. */
const TYPING_PAUSE_MS = 300;

const verbs = {
  rollback: 'Roll back',
  restart: 'Restart',
  scale: 'Scale',
  pause: 'Pause',
  resume: 'Resume',
};

/** For these actions, the dry run's diff doesn't explain the effect. */
const notes: { readonly [Action in Change['action']]?: string } = {
  rollback:
    'The number of replicas stays the same, unless a volume or a disruption budget determines it.',
  restart: 'All pods will be replaced.',
  pause: 'The pods keep running. Changes are not rolled out until you resume.',
  resume: 'Changes made during the pause will be rolled out.',
};

/** The dry run and the change use the same endpoint. */
function send(
  api: ApiClient,
  { action, name, revision, replicas }: Change & { readonly replicas: number },
  how: {
    readonly query?: { readonly dryRun?: 'server'; readonly acceptRisk?: string };
    readonly header?: { readonly 'If-Match': string; readonly 'X-Request-ID': string };
  },
  signal: AbortSignal | null = null,
) {
  const init = { params: { path: { id: name }, ...how }, signal };
  if (action === 'scale') {
    return bodyOf(api.POST('/api/v1/deployments/{id}/scale', { ...init, body: { replicas } }));
  }
  if (action === 'rollback') {
    const body = revision === undefined ? {} : { revision };
    return bodyOf(api.POST('/api/v1/deployments/{id}/rollback', { ...init, body }));
  }
  return bodyOf(api.POST(`/api/v1/deployments/{id}/${action}`, { ...init, body: {} }));
}

export function DeploymentDialog(change: Change) {
  const { name, action } = change;
  const { api } = useSession();
  const seen = useSeen(['deployment', name], (signal) =>
    readBodyAndEtag(
      api.GET('/api/v1/deployments/{id}', { params: { path: { id: name } }, signal }),
    ),
  );
  const [typed, setTyped] = useState('');
  const [settled] = useDebouncedValue(typed, TYPING_PAUSE_MS);
  const desired = { ...change, replicas: Number(settled) };
  const isComplete = action !== 'scale' || (typed === settled && /^\d+$/.test(settled));
  const etag = seen.data?.etag;
  // Runs after the version was read, so that If-Match fails if anything changes in between.
  const dryRun = useOnce(['dry-run', desired, etag, isComplete], async (signal) => {
    if (etag === undefined || !isComplete) return null;
    const result = await send(api, desired, { query: { dryRun: 'server' } }, signal);
    assert('valid' in result, 'the API returns a dry run');
    return result;
  });
  const { canSend, query, findings } = usePreflight(dryRun.data, seen.data?.body.namespace);
  // Without a revision, the API chooses the target.
  const target = change.revision ?? dryRun.data?.rollbackTarget?.revision;
  const toTarget = target === undefined ? '' : ` to revision ${target}`;
  const text = `${verbs[action]} ${formatIdentifier(name)}${toTarget}`;
  const apply = async (version: string, idempotencyKey: string) => {
    const header = { 'If-Match': version, 'X-Request-ID': idempotencyKey };
    const result = await send(api, desired, { header, query });
    assert('revision' in result, 'the API returns a request');
    return { text, follow: { kind: 'request', id: result.id, revision: result.revision } } as const;
  };
  const argument = action === 'scale' ? typed || 'REPLICAS' : change.revision;
  return (
    <Confirm
      question={`${text.replace(/^\w/, (letter) => letter.toLowerCase())}?`}
      verb={verbs[action] + toTarget}
      command={`${action} ${toNameArguments(name)} ${argument ?? ''}`.trim().split(' ')}
      change={etag !== undefined && canSend ? (id) => apply(etag, id) : null}
      onOutdated={seen.readAgain}
    >
      {action === 'scale' && (
        <TextInput
          label="Replicas"
          description={seen.data && `Current: ${seen.data.body.replicas}`}
          inputMode="numeric"
          w="10rem"
          value={typed}
          onChange={(event) => setTyped(event.target.value.trim())}
        />
      )}
      {notes[action] && <div>{notes[action]}</div>}
      <Loaded once result={seen}>
        {({ body }) => (
          <>
            <div data-tone="quiet">
              Current revision: {body.revision}
              {body.changedBy && (
                <>
                  {' '}
                  by <UserName name={body.changedBy} />,{' '}
                </>
              )}
              <Ago at={body.changedAt} />.
            </div>
            {action === 'scale' && isComplete && desired.replicas === 0 && (
              <Warning title="All pods will be stopped">The app will no longer respond.</Warning>
            )}
            {body.paused && (action === 'rollback' || action === 'restart') && (
              <Warning title="The rollout is paused">
                No pods are replaced until you resume.
              </Warning>
            )}
            <Loaded once result={dryRun}>
              {(result) =>
                result ? <Consequences of={result} /> : <Note>Enter the number of replicas.</Note>
              }
            </Loaded>
            {findings}
          </>
        )}
      </Loaded>
    </Confirm>
  );
}

function Consequences(props: { readonly of: Schemas['DryRun'] }) {
  const { valid, problems, changes, diff, dataWarning, rollbackTarget } = props.of;
  // The spec can be the same while the cluster differs, as after an edit with kubectl.
  const inCluster = diff.map(({ object, path, before, after }) => ({
    field: `${object} ${path}`,
    before: before === null ? null : formatValue(before),
    after: after === null ? null : formatValue(after),
  }));
  return (
    <>
      <PreviewBox>
        <Changes
          of={changes.length > 0 ? changes : inCluster}
          empty={valid ? 'Nothing would change.' : ''}
        />
        {valid && (
          <Text data-tone="healthy" mt="xs">
            ✓ The cluster would accept this change.
          </Text>
        )}
        {problems.map(({ code, field, message }) => (
          <Failure key={`${field} ${message}`}>
            This change would be rejected: {code !== 'unsafe-change' && field} {message}
          </Failure>
        ))}
        <StepCommands steps={problems.flatMap(({ next = [] }) => next)} />
      </PreviewBox>
      {rollbackTarget?.warning && (
        <Warning title={rollbackTarget.warning}>Its pods may fail again.</Warning>
      )}
      {dataWarning && (
        <Warning title="Changes to the data are not rolled back">
          <Text>{dataWarning.message}</Text>
          {dataWarning.releases.map(({ message }) => (
            <Text key={message}>{message}.</Text>
          ))}
          {dataWarning.restores?.map(({ database, message, next }) => (
            <div key={database}>
              <Text>{message}.</Text>
              <StepCommands steps={next} />
            </div>
          ))}
        </Warning>
      )}
    </>
  );
}

/** Shows what a revision has changed. */
export function RevisionChanges(props: { readonly name: string; readonly revision: number }) {
  const { name, revision } = props;
  const { api } = useSession();
  const result = useOnce(['revision', name, revision], (signal) =>
    findRevision(api, name, revision, signal),
  );
  return (
    <Loaded once result={result}>
      {(found) =>
        found === null ? (
          <Note>This revision is no longer in the history.</Note>
        ) : (
          <>
            <Note>
              Requested by <UserName name={found.createdBy} />, <Ago at={found.createdAt} />.
            </Note>
            <Changes of={found.changes} empty={found.summary} />
          </>
        )
      }
    </Loaded>
  );
}

export function CompareDialog({ name, revision }: DialogProps<'compare'>) {
  const { cancel } = useDialogs();
  return (
    <Frame title={`Changes in revision ${revision} of ${formatIdentifier(name)}`} onClose={cancel}>
      <RevisionChanges name={name} revision={revision} />
      <Group justify="end" mt="md">
        <Button onClick={cancel}>Close</Button>
      </Group>
    </Frame>
  );
}
