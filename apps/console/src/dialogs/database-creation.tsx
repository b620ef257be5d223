/** The preview and the request of a new database, which may be a restore of another. */
import { Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { type ApiClient, bodyOf, type Schemas } from '@windlass/api-client';
import { formatCount, required } from '@windlass/base';
import { Failure, Loaded, Note } from '../components/page.tsx';
import { StepCommands } from '../components/step-commands.tsx';
import { hasStatus } from '../data/errors.ts';
import { useSession } from '../session/session.ts';
import { TYPING_PAUSE_MS, toAccepted } from './database.tsx';
import { useSeen } from './seen.ts';
import { PreviewBox } from './spec-change.tsx';

export type Draft = { readonly id: string; readonly body: Schemas['PutDatabase'] };
type Check = Pick<Schemas['DatabaseDryRun'], 'operations'> & {
  readonly problems: readonly Omit<Schemas['DatabaseDryRun']['problems'][number], 'code'>[];
};

/** A PUT would otherwise change a database that has this name. */
const onlyNew = { 'If-None-Match': '*' } as const;

async function check(api: ApiClient, { id, body }: Draft, signal: AbortSignal): Promise<Check> {
  const params = { path: { id }, query: { dryRun: 'server' as const }, header: onlyNew };
  try {
    const result = await bodyOf(api.PUT('/api/v1/databases/{id}', { params, body, signal }));
    return required('valid' in result ? result : null, 'a dry run');
  } catch (error) {
    if (hasStatus(error, 412))
      return { operations: [], problems: [{ field: 'name', message: 'is taken' }] };
    if (!hasStatus(error, 400) || error.errors.length === 0) throw error;
    const problems = error.errors.map(({ field, message }) => ({
      field: /(?:^|\.)id$/.test(field) ? 'name' : field,
      message,
    }));
    return { operations: [], problems };
  }
}

/** The state of a form that creates a database: its dry run, its errors, and how to send it. */
export type Creation = ReturnType<typeof useCreation>;

/**
 * @param draft null while the input is incomplete
 * @param labels of the form's inputs, by the API's field. The preview lists the other problems.
 */
export function useCreation(
  draft: Draft | null,
  text: string,
  labels: Readonly<Record<string, string>>,
) {
  const { api } = useSession();
  const key = JSON.stringify(draft);
  const [settled] = useDebouncedValue(key, TYPING_PAUSE_MS);
  const checked = settled === key ? draft : null;
  const seen = useSeen(['new database', checked], async (signal) =>
    checked === null ? null : check(api, checked, signal),
  );
  const { problems = [], operations = [] } = seen.data ?? {};
  const create = async ({ id, body }: Draft, idempotencyKey: string) => {
    const params = { path: { id }, header: { ...onlyNew, 'X-Request-ID': idempotencyKey } };
    const result = await bodyOf(api.PUT('/api/v1/databases/{id}', { params, body }));
    const accepted = required('database' in result ? result : null, 'a database');
    const operation = required(accepted.operations.at(-1), 'an operation');
    const path = `/databases/${encodeURIComponent(accepted.database.name)}`;
    return { ...toAccepted(text, operation), path };
  };
  const isValid = checked !== null && operations.length > 0;
  return {
    confirm: {
      change: isValid ? (idempotencyKey: string) => create(checked, idempotencyKey) : null,
      onOutdated: seen.readAgain,
    },
    /** The props of a field's input. */
    describe: (field: string) => {
      const problem = problems.find((each) => each.field === field);
      const error = problem && `${labels[field]} ${problem.message}.`;
      return { label: labels[field], error, errorProps: { role: 'alert' } };
    },
    isEmpty: draft === null,
    seen,
    others: problems.filter(({ field }) => !Object.hasOwn(labels, field ?? '')),
  };
}

/** @param props.spec what the new database has where the draft says nothing */
export function CreationPreview(props: {
  readonly of: Creation;
  readonly body: Partial<Draft['body']> | undefined;
  readonly spec: Pick<Schemas['Database']['spec'], 'replicas' | 'cpu' | 'memory' | 'storage'>;
}) {
  const { isEmpty, seen, others, confirm } = props.of;
  const { replicas, cpu, memory, storage } = { ...props.spec, ...props.body };
  const revives = seen.data?.operations.some(({ type }) => type === 'recreate');
  return (
    <PreviewBox>
      <Loaded once result={seen}>
        {(result) => {
          if (result === null)
            return <Note>{isEmpty ? 'Complete the input above.' : 'Checking…'}</Note>;
          const hasMarked = others.length < result.problems.length;
          return hasMarked && <Failure>Correct the marked fields.</Failure>;
        }}
      </Loaded>
      {others.map(({ field, message }) => (
        <Failure key={`${field} ${message}`}>{field ? `${field} ${message}.` : message}</Failure>
      ))}
      <StepCommands steps={others.flatMap(({ next = [] }) => next)} />
      {confirm.change && (
        <>
          <Text data-tone={revives ? 'warning' : undefined}>
            {revives
              ? 'A deleted database had this name. It will be started again, with the data that was kept.'
              : `${formatCount(replicas, 'replica')} with ${cpu} CPU, ${memory} of memory and ${storage} of storage.`}
          </Text>
          <Text data-tone="healthy" mt="xs">
            ✓ Windlass would accept this database.
          </Text>
        </>
      )}
    </PreviewBox>
  );
}
