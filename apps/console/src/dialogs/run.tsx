/** Runs a scheduled job now, or a one-off command. The API has no dry run for that. */
import { Group, NativeSelect, TextInput } from '@mantine/core';
import { bodyOf } from '@windlass/api-client';
import { shortName, toNameArguments } from '@windlass/team-model';
import { useState } from 'react';
import { Loaded, Note } from '../components/page.tsx';
import { Chip } from '../components/state.tsx';
import { useOnce } from '../data/poll.ts';
import { useSession } from '../session/session.ts';
import { Confirm } from './confirm.tsx';
import type { DialogProps } from './dialog.ts';
import { PreviewBox, readRequest } from './spec-change.tsx';
import { splitWords } from './split-words.ts';

export function RunDialog({ name, job: preset = '' }: DialogProps<'run'>) {
  const { api } = useSession();
  const seen = useOnce(['run', name], (signal) => readRequest(api, name, signal));
  const [job, setJob] = useState(preset);
  const [typed, setTyped] = useState('');
  const [typedEntrypoint, setTypedEntrypoint] = useState('');
  const entrypoint = job ? '' : typedEntrypoint.trim();
  const jobs = seen.data?.body.spec.jobs ?? [];
  const typedWords = splitWords(typed);
  const entry = jobs.find((each) => each.name === job);
  const words = (job ? [entry?.command ?? [], entry?.args ?? []].flat() : typedWords) ?? [];
  const start = async (idempotencyKey: string) => {
    const params = { path: { id: name }, header: { 'X-Request-ID': idempotencyKey } };
    const body = job ? { job } : { ...(entrypoint && { command: [entrypoint] }), args: words };
    const run = await bodyOf(api.POST('/api/v1/deployments/{id}/runs', { params, body }));
    return { text: `Started ${run.name}`, path: `/deployments/${name}?tab=logs&run=${run.name}` };
  };
  const what = job ? ['--job', job] : ['--', ...(words.length > 0 ? words : ['COMMAND'])];
  const options = entrypoint ? ['--entrypoint', entrypoint] : [];
  return (
    <Confirm
      question={`run ${job ? `the job ${job}` : 'a command'} in ${shortName(name)}`}
      verb="Run"
      command={['run', ...toNameArguments(name).split(' '), ...options, ...what]}
      change={seen.data && words.length > 0 ? start : null}
    >
      {jobs.length > 0 && (
        <NativeSelect
          label="What to run"
          data={[
            { value: '', label: 'A one-off command' },
            ...jobs.map((each) => ({ value: each.name, label: `Job ${each.name}` })),
          ]}
          value={job}
          onChange={({ target }) => setJob(target.value)}
        />
      )}
      {!job && (
        <TextInput
          label="Command"
          description="It runs without a shell. For pipes and variables, use sh -c '…'."
          placeholder="bin/console clear-cache"
          autoCapitalize="none"
          spellCheck={false}
          value={typed}
          error={typedWords === null && 'A quote is not closed.'}
          onChange={({ target }) => setTyped(target.value)}
        />
      )}
      {!job && (
        <TextInput
          label="Entrypoint"
          description="Optional. The program that gets these words, instead of the image's entrypoint."
          autoCapitalize="none"
          spellCheck={false}
          value={typedEntrypoint}
          onChange={({ target }) => setTypedEntrypoint(target.value)}
        />
      )}
      <Loaded once result={seen}>
        {({ body: { namespace } }) => (
          <PreviewBox>
            <Group gap="xs">
              {entrypoint && <Chip>{entrypoint}</Chip>}
              {[...words.entries()].map(([place, word]) => (
                <Chip key={place}>{word || "''"}</Chip>
              ))}
            </Group>
            <Note>
              This starts a new pod in {namespace}, with the image, variables and data access of{' '}
              {shortName(name)}. Its log opens next.
            </Note>
          </PreviewBox>
        )}
      </Loaded>
    </Confirm>
  );
}
