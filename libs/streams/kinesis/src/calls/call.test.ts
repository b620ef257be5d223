import { expect, it } from 'vitest';
import { callWithRetries } from './call.ts';
import { systemTiming } from './timing.ts';

it('names whole milliseconds, because people read this in the overview', async () => {
  const result = await callWithRetries(() => new Promise(() => undefined), {
    attemptTimeoutMs: 1.25,
    deadlineMs: 1.75,
    signal: new AbortController().signal,
    timing: { ...systemTiming, random: { next: () => 0.5 } },
  });
  const message = expect.stringMatching(/^no success within 2 ms: no response within -?\d+ ms$/);
  expect(result).toMatchObject({ error: { kind: 'deadline', message } });
});
