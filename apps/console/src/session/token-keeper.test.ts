import { expect, it, vi } from 'vitest';
import { keepToken, type Tokens } from './token-keeper.ts';

function createKeeper(first: Partial<Tokens> = {}) {
  let nowMs = 0;
  const tokens = { accessToken: 'old', refreshToken: 'r', lifetimeMs: 100_000, ...first };
  const refresh = vi.fn<(token: string) => Promise<Tokens>>(async () => ({
    ...tokens,
    accessToken: 'new',
    refreshToken: null,
  }));
  const logInAgain = vi.fn<() => Promise<void>>(async () => {});
  const token = keepToken(tokens, { nowMs: () => nowMs, refresh, logInAgain });
  const tokenAt = (seconds: number) => {
    nowMs = seconds * 1_000;
    return token();
  };
  return { tokenAt, refresh, logInAgain };
}

it('renews before the token expires, once for all calls, and keeps the refresh token', async () => {
  const { tokenAt, refresh } = createKeeper();
  expect(await tokenAt(59)).toBe('old');
  expect(await Promise.all([tokenAt(60), tokenAt(60)])).toEqual(['new', 'new']);
  await tokenAt(120);
  expect(refresh.mock.calls).toEqual([['r'], ['r']]);
});

it('uses the old token while the provider is down, and logs in again when it expires', async () => {
  const { tokenAt, refresh, logInAgain } = createKeeper();
  refresh.mockRejectedValue(new Error('down'));
  expect(await tokenAt(89)).toBe('old');
  expect(logInAgain).not.toHaveBeenCalled();
  expect(await tokenAt(90)).toBe('old');
  expect(logInAgain).toHaveBeenCalledOnce();
});

it('does not go back to the provider right after a login', async () => {
  const { tokenAt, logInAgain } = createKeeper({ refreshToken: null, lifetimeMs: 0 });
  await tokenAt(29);
  expect(logInAgain).not.toHaveBeenCalled();
});
