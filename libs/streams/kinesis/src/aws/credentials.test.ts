import { expect, it, onTestFinished, vi } from 'vitest';
import { toKinesisFailure } from '../calls/failure.ts';
import { guardCredentials } from './credentials.ts';

it.each([
  ['hangs', () => new Promise<never>(() => undefined), 'no credentials after 8.0 s'],
  ['fails', () => Promise.reject(new Error('the vault is sealed')), 'the vault is sealed'],
])("a provider that %s is reported, and Kinesis isn't blamed", async (_, provider, problem) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const guarded = guardCredentials(provider);
  const failure = typeof guarded === 'function' ? guarded().catch(toKinesisFailure) : null;
  await vi.runAllTimersAsync();
  const message = `CredentialsProviderError: ${problem}`;
  expect(await failure).toEqual({ kind: 'no-credentials', message });
});
