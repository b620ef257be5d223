/** Node.js has the browser's channels and locks, so each keeper here is a tab. */
import { eventually } from '@windlass/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SharedLogin, type Tokens } from './shared-login.ts';
import { type Grant, keepToken } from './token-keeper.ts';

const grant: Grant = { accessToken: 'new', refreshToken: null, lifetimeMs: 100_000 };
const login: Tokens = {
  ...grant,
  user: 'ada',
  version: 1,
  accessToken: 'old',
  refreshToken: 'r',
  receivedAtMs: 0,
};

function createBrowser(first: Partial<Tokens> = {}) {
  let nowMs = 0;
  const installation = crypto.randomUUID();
  const refresh = vi.fn<(token: string) => Promise<Grant | 'rejected'>>(async () => grant);
  const logInAgain = vi.fn<() => Promise<void>>(async () => {});

  function openTab(name: string = installation) {
    const session = new AbortController();
    const signOut = () => session.abort();
    onTestFinished(signOut);
    const onOtherUser = vi.fn<() => void>();
    const shared = new SharedLogin({ name, signedOut: session.signal, onOtherUser });
    const token = keepToken(shared, { nowMs: () => nowMs, refresh, logInAgain });
    const tokenAt = (seconds: number) => {
      nowMs = seconds * 1_000;
      return token();
    };
    return { shared, tokenAt, signOut, onOtherUser };
  }

  async function joinTab() {
    const tab = openTab();
    await tab.shared.join();
    return tab;
  }

  const tab = openTab();
  tab.shared.publish({ ...login, ...first });
  return { ...tab, refresh, logInAgain, openTab, joinTab };
}

it('renews before the token expires, once for all calls, and keeps the refresh token', async () => {
  const { tokenAt, refresh } = createBrowser();
  expect(await tokenAt(59)).toBe('old');
  expect(await Promise.all([tokenAt(60), tokenAt(60)])).toEqual(['new', 'new']);
  await tokenAt(120);
  expect(refresh.mock.calls).toEqual([['r'], ['r']]);
});

it('uses the old token while the provider is down, and logs in again when it expires', async () => {
  const { tokenAt, refresh, logInAgain } = createBrowser();
  refresh.mockRejectedValue(new Error('down'));
  expect(await tokenAt(89)).toBe('old');
  expect(logInAgain).not.toHaveBeenCalled();
  expect(await tokenAt(90)).toBe('old');
  expect(refresh).toHaveBeenCalledTimes(2);
  expect(logInAgain).toHaveBeenCalledOnce();
});

it('does not go back to the provider right after a login', async () => {
  const { tokenAt, logInAgain } = createBrowser({ refreshToken: null, lifetimeMs: 0 });
  await tokenAt(29);
  expect(logInAgain).not.toHaveBeenCalled();
});

it('renews once for tabs that wake up together', async () => {
  const browser = createBrowser();
  const tabs = [browser, await browser.joinTab(), await browser.joinTab()];
  expect(await Promise.all(tabs.map((tab) => tab.tokenAt(500)))).toEqual(['new', 'new', 'new']);
  expect(browser.refresh).toHaveBeenCalledOnce();
  expect(browser.logInAgain).not.toHaveBeenCalled();
});

it('never sends a rejected refresh token again, from any tab', async () => {
  const { tokenAt, joinTab, refresh, logInAgain } = createBrowser();
  const other = await joinTab();
  refresh.mockResolvedValue('rejected');
  expect([await tokenAt(60), await other.tokenAt(60), await tokenAt(61)]).not.toContain('new');
  await other.tokenAt(90);
  expect(refresh).toHaveBeenCalledOnce();
  expect(logInAgain).toHaveBeenCalledOnce();
});

it('continues while the renewing tab is stalled, and takes over when it fails', async () => {
  const { tokenAt, joinTab, refresh } = createBrowser();
  const other = await joinTab();
  const stalled = Promise.withResolvers<Grant>();
  refresh.mockReturnValueOnce(stalled.promise);
  void tokenAt(60);
  await eventually(() => refresh.mock.calls.length === 1);
  expect(await other.tokenAt(61)).toBe('old');
  const waiting = other.tokenAt(95);
  stalled.reject(new Error('down'));
  expect(await waiting).toBe('new');
});

it('catches up after a missed renewal, without sending the used refresh token', async () => {
  const { tokenAt, joinTab, refresh } = createBrowser();
  const other = await joinTab();
  await tokenAt(60);
  await eventually(() => other.shared.current?.accessToken === 'new');
  other.shared.current = login;
  expect(await other.tokenAt(95)).toBe('new');
  expect(refresh).toHaveBeenCalledOnce();
});

it('shares nothing with another installation, or after signing out', async () => {
  const { openTab, joinTab, signOut } = createBrowser();
  const { shared } = openTab(crypto.randomUUID());
  await shared.join();
  expect(shared.current).toBeNull();
  signOut();
  expect((await joinTab()).shared.current).toBeNull();
});

it("takes a later login of the same user, but never another user's token", async () => {
  const { tokenAt, openTab, onOtherUser } = createBrowser();
  openTab().shared.publish({ ...login, version: 10, accessToken: 'later' });
  await eventually(async () => (await tokenAt(0)) === 'later');
  openTab().shared.publish({ ...login, version: 20, accessToken: 'other', user: 'grace' });
  await eventually(() => onOtherUser.mock.calls.length > 0);
  expect(await tokenAt(0)).toBe('later');
});
