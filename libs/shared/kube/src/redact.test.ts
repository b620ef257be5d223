import { expect, it } from 'vitest';
import { redact } from './redact.ts';
import { events, pods } from './resources.ts';

it.each([
  'OCI runtime create failed: runc create failed: invalid environment variable "KEY=hunter2\\x00b": contains nul byte',
  'error during container init: environment variable value can\'t contain null(\\x00): "KEY=hunter2',
  'container create failed: setenv KEY=hunter2\0',
])('hides the value in %j', (message) => {
  const status = { containerStatuses: [{ lastState: { terminated: { message } } }] };
  expect(JSON.stringify([redact(pods, { status }), redact(events, { message })])).not.toContain(
    'hunter2',
  );
});

it.each([
  'Readiness probe failed: malformed HTTP response "\\x00\\x00"',
  'runc create failed: exec: "app": not found',
])('keeps %j', (message) => {
  expect(redact(events, { message })).toEqual({ message });
});
