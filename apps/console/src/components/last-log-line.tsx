/** The last line that a failing container or release has logged. It often names the cause. */
import { Text } from '@mantine/core';
import type { ApiClient, Schemas } from '@windlass/api-client';
import { stripControls } from '@windlass/base';
import { useOnce } from '../data/poll.ts';
import { useSession } from '../session/session.ts';

type Step = Schemas['NextStep'];

/** A log can end with empty lines. */
const TAIL_LINES = 5;
const LINE_LENGTH_MAX = 500;

/** Shows nothing if there is no such line, or if it can't be read. */
export function LastLogLine({ of }: { readonly of: Schemas['Diagnosis'] }) {
  const { api } = useSession();
  const step = of.next.find(({ action }) => action === 'logs' || action === 'run-logs');
  // Each read is in the audit trail, so it is only repeated for a new incident.
  const { data: line } = useOnce(['last line', of.kind, of.name, of.since, step], async (signal) =>
    of.kind === 'deployment' && step ? readLastLine(api, of.name, step, signal) : null,
  );
  if (!line) return null;
  return (
    <div className="last-log-line">
      <Text c="dimmed" fz={13} flex="none">
        Last log line
      </Text>
      <Text fz={13} lineClamp={2} title={line}>
        <code>{line}</code>
      </Text>
    </div>
  );
}

async function readLastLine(
  api: ApiClient,
  id: string,
  step: Step,
  signal: AbortSignal,
): Promise<string | null> {
  const source = step.id === undefined ? { previous: step.previous === true } : { run: step.id };
  const { data = '', response } = await api.GET('/api/v1/deployments/{id}/logs', {
    params: { path: { id }, query: { ...source, tailLines: TAIL_LINES } },
    parseAs: 'text',
    signal,
  });
  // The failing pods still exist, so saved lines are those of an earlier failure.
  if (response.headers.has('x-saved-revision')) return null;
  const lines = data
    .split('\n')
    .map((line) => stripControls(line.slice(0, LINE_LENGTH_MAX)).trim());
  return lines.findLast((line) => line !== '') ?? null;
}
