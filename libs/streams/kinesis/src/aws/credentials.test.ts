/** Through a real client, because the SDK has a cache of its own. */
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { toKinesisFailure } from '../calls/failure.ts';
import { connectKinesis } from '../connection.ts';

const minuteMs = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe.each([
  ['hangs', () => new Promise<never>(() => undefined), 'no credentials after 8.0 s'],
  ['fails', () => Promise.reject(new Error('the vault is sealed')), 'the vault is sealed'],
])('a provider that %s', (_, broken, problem) => {
  const failure = { kind: 'no-credentials', message: `CredentialsProviderError: ${problem}` };

  it("is reported, and Kinesis isn't blamed", async () => {
    const key = connect(broken).getKey();
    await vi.advanceTimersByTimeAsync(30_000);
    expect(await key).toEqual(failure);
  });

  it('delays no request until the old credentials expire, and can recover', async () => {
    const provider = vi.fn<Provider>(broken).mockResolvedValueOnce(issue('old'));
    const { getKey, reports } = connect(provider);
    await getKey();
    await vi.advanceTimersByTimeAsync(54 * minuteMs);
    for (let second = 0; second < 360; second += 1) {
      expect(await getKey()).toBe('old');
      vi.advanceTimersByTime(1_000);
    }
    expect(provider.mock.calls.length).toBeLessThanOrEqual(31);
    expect(reports.at(-1)).toContain(problem);

    const expired = getKey();
    await vi.advanceTimersByTimeAsync(minuteMs);
    expect(await expired).toEqual(failure);
    provider.mockResolvedValue(issue('new'));
    expect(await getKey()).toBe('new');
  });
});

it('renews credentials before they expire', async () => {
  const provider = vi.fn<Provider>(async () => issue('new')).mockResolvedValueOnce(issue('old'));
  const { getKey } = connect(provider);
  await getKey();
  await vi.advanceTimersByTimeAsync(56 * minuteMs);
  await getKey();
  await vi.advanceTimersByTimeAsync(minuteMs);
  expect(await getKey()).toBe('new');
  expect(provider).toHaveBeenCalledTimes(2);
});

it("doesn't call a failing provider for each request", async () => {
  const provider = vi.fn<Provider>().mockRejectedValue(new Error('the vault is sealed'));
  const { getKey } = connect(provider);
  expect(await getKey()).toEqual(await getKey());
  expect(provider).toHaveBeenCalledOnce();
});

it('uses credentials that arrive after the deadline', async () => {
  const { getKey } = connect(
    () => new Promise((resolve) => void setTimeout(() => resolve(issue('late')), 20_000)),
  );
  const first = getKey();
  await vi.advanceTimersByTimeAsync(30_000);
  expect([await first, await getKey()]).toMatchObject([{ kind: 'no-credentials' }, 'late']);
});

type Provider = () => Promise<ReturnType<typeof issue>>;

function issue(accessKeyId: string) {
  return {
    accessKeyId,
    secretAccessKey: 'secret',
    expiration: new Date(Date.now() + 60 * minuteMs),
  };
}

function connect(credentials: Provider) {
  const reports: string[] = [];
  const onRenewalFailure = (reason: string) => reports.push(reason);
  const { client, close } = connectKinesis({ region: 'eu-west-1', credentials, onRenewalFailure });
  onTestFinished(close);
  const getKey = () =>
    client.config.credentials().then(({ accessKeyId }) => accessKeyId, toKinesisFailure);
  return { getKey, reports };
}
