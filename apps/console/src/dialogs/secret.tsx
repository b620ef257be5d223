/**
 * Creates, changes or deletes a secret. Values only leave this dialog in the body of the change:
 * a dry run would let anyone confirm a guess without an audit entry, so the API has none.
 */
import { TextInput } from '@mantine/core';
import { bodyOf, type Schemas } from '@windlass/api-client';
import { formatNames } from '@windlass/base';
import { secretKeyForm, secretKeyPattern } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { useRef, useState } from 'react';
import { Command } from '../components/copy.tsx';
import { Facts, Failure, Loaded, Note } from '../components/page.tsx';
import { hasStatus } from '../data/errors.ts';
import { useOnce } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { Confirm } from './confirm.tsx';
import type { Accepted, DialogProps } from './dialog.ts';
import { PreviewBox } from './spec-change.tsx';
import { createRow, isFilled, type Row, toRow } from './variable-rows.ts';
import { Variables } from './variables.tsx';

const url = '/api/v1/secrets/{namespace}/{name}';

export default function SecretDialog(props: DialogProps<'secret'>) {
  return props.action === 'delete' ? <DeleteDialog {...props} /> : <SetDialog {...props} />;
}

function useSecrets(namespace: string) {
  const { api } = useSession();
  return useOnce(['secrets', namespace], async (signal) => {
    const all = [];
    const items = api.list('/api/v1/secrets/{namespace}', { path: { namespace }, signal });
    for await (const each of items) all.push(each);
    return all;
  });
}

function findRowError(row: Row, rows: readonly Row[]): string | undefined {
  if (!secretKeyPattern.test(row.name)) return `A key must have ${secretKeyForm}.`;
  return rows.find(({ name }) => name === row.name) === row ? undefined : 'This key is repeated.';
}

function toAccepted({ name, deployments, warnings = [] }: Schemas['ChangedSecret']): Accepted {
  const busy = deployments.filter(({ outcome }) => outcome === 'queue-full');
  if (busy.length > 0) {
    const names = formatNames(busy.map(({ identifier }) => shortName(identifier)));
    throw new Error(
      `The secret is saved, but too many changes are pending to restart ${names}. Save again in a moment.`,
    );
  }
  const follow = deployments.flatMap(({ outcome, request: id, revision }) =>
    outcome === 'restarted' && revision !== null
      ? [{ kind: 'request', id, revision } as const]
      : [],
  );
  const sentences = [`Saved the secret ${name}`, ...warnings.map(({ message }) => message)];
  return { text: sentences.join('. '), follow };
}

function SetDialog({ namespace, secret: given }: DialogProps<'secret'>) {
  const { api } = useSession();
  const secrets = useSecrets(namespace);
  const [name, setName] = useState(given ?? '');
  const [edited, setRows] = useState<readonly Row[] | null>(() => (given ? null : [createRow()]));
  const found = secrets.data?.find((each) => each.name === name);
  const isTaken = given === null && found !== undefined;
  const { keys = [], restarts = [] } = (given !== null && found) || {};
  const rows = edited ?? keys.map((key) => toRow({ name: key }));
  const filled = rows.filter(isFilled);
  // An existing key keeps its value unless a new one is typed.
  const set = filled.filter((row) => row.value !== '' || row.original === undefined);
  const removed = keys.filter((key) => !rows.some((row) => row.name === key));
  const isValid = name !== '' && !isTaken && !filled.some((row) => findRowError(row, rows));
  const isReady = isValid && secrets.data !== undefined && set.length + removed.length > 0;
  // A second save, which repeats the restarts, finds the secret of the first.
  const isNew = useRef(given === null);
  const save = async () => {
    const values = Object.fromEntries([
      ...removed.map((key) => [key, null]),
      ...set.map((row) => [row.name, row.value]),
    ]);
    const header = isNew.current ? ({ 'If-None-Match': '*' } as const) : {};
    const params = { path: { namespace, name }, header };
    const saved = await bodyOf(api.PATCH(url, { params, body: { values } })).catch(
      (cause: unknown) => {
        throw hasStatus(cause, 412)
          ? new Error(`${cause.detail} Edit it instead.`, { cause })
          : cause;
      },
    );
    isNew.current = false;
    return toAccepted(saved);
  };
  const toCommand = (verb: string, words: readonly string[]) => [
    'secret',
    verb,
    name || 'NAME',
    ...words,
    '-n',
    namespace,
  ];
  const only = isValid && set.length === 1 ? set[0]?.name : undefined;
  const unset = toCommand('unset', removed);
  const isOnlyRemoval = set.length === 0 && removed.length > 0;
  return (
    <Confirm
      question={given ? `edit the secret ${given}` : `create a secret in ${namespace}`}
      verb={restarts.length > 0 ? 'Save and restart' : 'Save'}
      command={
        isOnlyRemoval ? unset : toCommand('set', only ? [only] : ['--from-env-file', '.env'])
      }
      commandHint={
        isOnlyRemoval
          ? undefined
          : `The CLI reads values from ${only ? 'a prompt or stdin' : 'a file'}:`
      }
      change={isReady ? save : null}
    >
      {given === null && (
        <TextInput
          label="Name"
          autoCapitalize="none"
          value={name}
          error={isTaken && 'This secret already exists. Edit it instead.'}
          onChange={({ target }) => setName(target.value.trim())}
        />
      )}
      <Loaded once result={secrets}>
        {() => (
          <>
            <Variables
              rows={rows}
              onChange={setRows}
              namespace={null}
              findError={(_, row) => findRowError(row, rows)}
            />
            <PreviewBox>
              {isReady && (
                <Facts
                  of={{
                    Sets: set.map((row) => row.name + (row.value ? '' : ' (empty)')).join(', '),
                    Removes: removed.join(', '),
                    Restarts:
                      restarts.map(shortName).join(', ') ||
                      (given ? 'Nothing' : 'Deployments that already refer to this name, if any'),
                  }}
                />
              )}
              <Note>Values are never shown again, and a rollback doesn't restore them.</Note>
            </PreviewBox>
            {removed.length > 0 && !isOnlyRemoval && <Command args={unset} />}
          </>
        )}
      </Loaded>
    </Confirm>
  );
}

function DeleteDialog({ namespace, secret }: DialogProps<'secret'>) {
  const { api } = useSession();
  const name = secret ?? '';
  const secrets = useSecrets(namespace);
  const { keys = [], usedBy = [] } = secrets.data?.find((each) => each.name === name) ?? {};
  const remove = async () => {
    await api.DELETE(url, { params: { path: { namespace, name } } });
    return `Deleted the secret ${name}`;
  };
  return (
    <Confirm
      question={`delete the secret ${name}?`}
      verb="Delete"
      nameToType={name}
      command={['secret', 'delete', name, '-n', namespace]}
      change={secrets.data && usedBy.length === 0 ? remove : null}
    >
      <Loaded once result={secrets}>
        {() => (
          <PreviewBox>
            {usedBy.length > 0 ? (
              <Failure>
                This secret is used by {formatNames(usedBy.map(shortName))}. Remove it from these
                deployments first.
              </Failure>
            ) : (
              <>
                <Facts of={{ Namespace: namespace, Removes: keys.join(', ') }} />
                <Note>Windlass keeps no copy of the values.</Note>
              </>
            )}
          </PreviewBox>
        )}
      </Loaded>
    </Confirm>
  );
}
