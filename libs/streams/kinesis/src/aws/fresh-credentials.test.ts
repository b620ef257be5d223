import { expect, it, vi } from 'vitest';
import { type CredentialsProvider, withFreshCredentials } from './fresh-credentials.ts';

function buildError(name: string): Error {
  return Object.assign(new Error('rejected'), { name });
}

it('refreshes outdated credentials once for all rejected calls, and retries these calls', async () => {
  const provider = vi.fn<CredentialsProvider>(() => Promise.resolve({}));
  const fresh = withFreshCredentials(provider);
  const mockCall = () => {
    const call = vi.fn<() => Promise<string>>(() => Promise.resolve('done'));
    return call.mockRejectedValueOnce(buildError('ExpiredTokenException'));
  };
  expect(await Promise.all([fresh(mockCall()), fresh(mockCall())])).toEqual(['done', 'done']);
  expect(provider.mock.calls).toEqual([[{ forceRefresh: true }]]);
});

it("doesn't retry calls that are rejected for another reason", async () => {
  const provider = vi.fn<CredentialsProvider>(() => Promise.resolve({}));
  const call = vi.fn<() => Promise<never>>(() =>
    Promise.reject(buildError('AccessDeniedException')),
  );
  await expect(withFreshCredentials(provider)(call)).rejects.toThrow('rejected');
  expect([call, provider].map(({ mock }) => mock.calls.length)).toEqual([1, 0]);
});
