import { expect, it, vi } from 'vitest';
import { withTokenRenewal } from './connect.ts';

it('renews the token of WebSockets once, before it expires, and survives a failure', async () => {
  const issue = (seconds: number) =>
    `a.${Buffer.from(JSON.stringify({ exp: Date.now() / 1_000 + seconds })).toString('base64url')}.b`;
  const [old, fresh] = [issue(20), issue(3_600)];
  const renew = vi.fn<() => Promise<string>>(async () => fresh);
  renew.mockRejectedValueOnce(new Error('down'));
  const { getFreshToken } = withTokenRenewal(old, renew, fetch);
  expect(await getFreshToken()).toBe(old);
  expect(await Promise.all([getFreshToken(), getFreshToken()])).toEqual([fresh, fresh]);
  expect([await getFreshToken(), renew.mock.calls.length]).toEqual([fresh, 2]);
});
