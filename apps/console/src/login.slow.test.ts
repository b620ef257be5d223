/** `windlass login` and the console's token, with a real provider, cluster and browser. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { freePorts, isMissing, startTokenIssuer, temporaryFolder } from '@windlass/testkit';
import type { Page } from 'playwright-core';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import { findDefects, openSecondTab, sees } from './testing/browser.ts';
import { expire, findLoginFile, startCli } from './testing/cli.ts';
import { button, link, open, pollOptions, stack, start } from './testing/context.ts';
import { startProvider } from './testing/provider.ts';

const options = { skip: isMissing('chromium-headless-shell'), timeout: 180_000 };
const pipeline = 'repo:acme/shop:ref:refs/heads/main';
let provider: Awaited<ReturnType<typeof startProvider>>;
let github: Awaited<ReturnType<typeof startTokenIssuer>>;
let [url, home, account] = ['', '', ''];

beforeAll(async () => {
  const stop = await start();
  const [port = 0] = await freePorts(1);
  url = `http://127.0.0.1:${port}`;
  account = `system:serviceaccount:${stack.cluster.namespace}:default`;
  [provider, github] = await Promise.all([startProvider(url), startTokenIssuer()]);
  const JWT_ISSUERS = JSON.stringify([
    { url: 'kubernetes', audience: 'windlass' },
    provider.entry,
    { url: github.env['CLIENT_AUTH_OIDC_ISSUER'], audience: url, prefix: 'github:' },
  ]);
  const ADMIN_USERS = `admin,${account},github:${pipeline}`;
  await stack.start('api', port, { AUTH_MODE: 'jwt', JWT_ISSUERS, ADMIN_USERS });
  return () => Promise.all([stop(), github.stop()]).finally(provider.stop);
}, 600_000);

beforeEach(() => {
  const folder = temporaryFolder();
  home = folder.path;
  return folder.remove;
});

const windlass = (line: string, env: object = {}, stdin = '') => startCli(home, line, env, stdin);
const createToken = (name = 'default') => stack.kubectl(`create token ${name} --audience windlass`);

it(
  'logs in with a browser, renews once for concurrent commands, and revokes',
  options,
  async () => {
    const login = windlass(`login ${url} --context eu --yes`, { BROWSER: 'true' });
    const address = await login.shows(/http\S+/);
    const callback = new URL(address).searchParams.get('redirect_uri');
    expect((await fetch(`${callback}?code=stolen&state=guessed`)).status).toBe(404);
    const page = await open(address, null);
    await link(page, 'Log in').click();
    await sees(page, /close this tab/);
    expect(await login.done).toMatch(/^0 .*admin \(admin\)\nteams/s);
    const file = findLoginFile(home);
    expect(statSync(file).mode & 0o777).toBe(0o600);

    let renewals = 0;
    provider.events.on('grant.success', () => (renewals += 1));
    expire(file);
    const results = await Promise.all([1, 2, 3, 4].map(() => windlass('whoami -o name').done));
    expect([new Set(results), renewals]).toEqual([new Set(['0 admin\n']), 1]);

    const copy = readFileSync(file, 'utf8');
    expect(await windlass('logout').done).toBe('0 Logged out of eu.\n');
    expect(await windlass('whoami').done).toContain('No bearer token');
    expire(file, copy);
    expect(await windlass('whoami').done).toContain(`Run \`windlass login ${url} --context eu\`.`);
  },
);

it('shows a device code if there is no browser', options, async () => {
  const login = windlass(`login ${url} --yes`);
  const page = await open(`${url}/api/v1/ping`, null);
  // The provider's pages load a font.
  await page.route(/^https:/, (route) => route.abort());
  await page.goto(await login.shows(/http\S+/));
  await page.getByRole('textbox').fill(await login.shows(/(?<=code )\S+/));
  await button(page, 'Continue').click();
  await sees(page, /Confirm/);
  await button(page, 'Continue').click();
  await link(page, 'Log in').click();
  expect(await login.done).toMatch(/^0 .*admin \(admin\)/s);
});

it(
  "saves a cluster's token for one URL, and keeps the rest of the config file",
  options,
  async () => {
    const file = join(home, 'windlass/config.yaml');
    mkdirSync(join(home, 'windlass'));
    const before = '# Mine\ncontexts:\n  - name: old\n    url: https://old.example.com\n';
    writeFileSync(file, before);
    const login = (token: string) => windlass(`login ${url} --token-stdin`, {}, token).done;
    expect(await login(await stack.kubectl('create token default'))).toMatch(/^3 .*"aud"/);
    expect(readFileSync(file, 'utf8')).toBe(before);
    await stack.kubectl('create serviceaccount other');
    expect(await login(await createToken('other'))).toContain('other is not a member of any team');
    expect(await windlass('deploy web --image a:1').done).toMatch(/^3 .*not a member/);
    await login(await createToken());
    expect(await windlass('whoami -o name').done).toBe(`0 ${account}\n`);
    const after = readFileSync(file, 'utf8');
    expect(after).toContain(before);
    writeFileSync(file, after.replace('//127.0.0.1', '//localhost'));
    expect(await windlass('whoami').done).toContain('No bearer token');
  },
);

it('saves only a name in header mode', options, async () => {
  expect(await windlass(`login ${stack.api.url}`).done).toContain('--user NAME');
  await windlass(`login ${stack.api.url} --user ada`).done;
  expect(await windlass('whoami -o name').done).toBe('0 ada\n');
});

it('fetches its own token in an imitation of GitHub Actions', options, async () => {
  await using runner = createServer((request, response) => {
    const aud = new URL(request.url ?? '', url).searchParams.get('audience') ?? '';
    const sub = request.headers.authorization === 'Bearer job' ? pipeline : '';
    void github.issue('', { aud, sub }).then((value) => response.end(JSON.stringify({ value })));
  });
  await once(runner.listen(0, '127.0.0.1'), 'listening');
  const { done } = windlass('whoami -o name', {
    WINDLASS_URL: `${url}/`,
    ACTIONS_ID_TOKEN_REQUEST_URL: `http://127.0.0.1:${(runner.address() as AddressInfo).port}?v=2`,
    ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'job',
  });
  expect(await done).toBe(`0 github:${pipeline}\n`);
});

it("signs in to the console with a cluster's token", options, async () => {
  const page = await open(`${url}/console/?login=token`, null);
  await page.getByLabel('Token').fill(await createToken());
  expect(await findDefects(page)).toEqual([]);
  await button(page, 'Sign in').click();
  await link(page, 'Databases').click();
  await page.reload();
  await button(page, `${account}, account`).waitFor();
  expect(await findDefects(page)).toEqual([]);
});

it('signs in with any address, and shows a role with another spelling', options, async () => {
  const page = await open('', null);
  await page.getByLabel('Name').fill("jürgen.o'brien@例子.example");
  await button(page, 'Sign in').click();
  await button(page, "jürgen.o'brien@例子.example, account").waitFor();
  const other = await open('', 'Admin');
  await button(other, 'Admin, account').click();
  const warning = other.getByRole('menu').getByText('only in letter case');
  expect(await warning.textContent()).toContain('A role was given to admin,');
});

it.each([
  [500, /Overview/],
  [2_000, /Access denied.*too many groups/s],
])('signs in with %i groups, or names the cause', options, async (length, text) => {
  const groups = Array.from({ length }, () => randomUUID());
  const page = await open(`${url}/console/?login=token`, null);
  await page.getByLabel('Token').fill(await github.issue('', { aud: url, sub: pipeline, groups }));
  await button(page, 'Sign in').click();
  await expect.poll(() => page.locator('body').innerText(), pollOptions).toMatch(text);
});

/** Its clock only moves in `passMinutes`. The provider's access tokens last 10 minutes. */
async function signIn() {
  const page = await open(`${url}/console/`, null);
  let nowMs = Date.now();
  await page.clock.setFixedTime(nowMs);
  await link(page, 'Log in').click();
  await button(page, 'admin, account').waitFor();
  /** The bodies of all later requests to the provider, from any tab. */
  const sent: string[] = [];
  page.context().on('request', (request) => {
    if (request.url().startsWith(provider.entry.url)) sent.push(request.postData() ?? '');
  });
  const passMinutes = (minutes: number) => page.clock.setFixedTime((nowMs += minutes * 60_000));
  return { page, sent, passMinutes };
}

/** Makes the tab send a request, and returns the token with which one has succeeded. */
async function readToken(tab: Page): Promise<string> {
  const response = tab.waitForResponse((each) => each.url().includes('/api/v1/') && each.ok());
  await tab.evaluate("dispatchEvent(new Event('visibilitychange'))");
  return (await response).request().headers()['authorization'] ?? '';
}

async function expectNewToken(tabs: readonly Page[], old: string): Promise<string> {
  const readAll = async () => new Set(await Promise.all(tabs.map(readToken)));
  await expect.poll(readAll, pollOptions).not.toContain(old);
  const [token = '', ...others] = await readAll();
  expect(others).toEqual([]);
  return token;
}

it('shares one login between tabs, which outlasts the first tab', options, async () => {
  const { page, sent, passMinutes } = await signIn();
  const others = [await openSecondTab(page), await openSecondTab(page)];
  expect(sent).toEqual([]);
  const first = await readToken(page);
  await passMinutes(7);
  const second = await expectNewToken([page, ...others], first);
  expect(sent).toHaveLength(1);
  await page.close();
  await passMinutes(7);
  await expectNewToken(others, second);
  expect([sent.length, new Set(sent).size]).toEqual([2, 2]);
});

it('retries a renewal that failed, but not one that was rejected', options, async () => {
  const { page, passMinutes } = await signIn();
  const other = await openSecondTab(page);
  const statuses: number[] = [];
  await page.context().route(`${provider.entry.url}/token`, (route) => {
    const status = statuses.length === 0 ? 500 : 400;
    statuses.push(status);
    // Dex sends this code with both statuses.
    return route.fulfill({ status, json: { error: 'invalid_request' } });
  });
  await passMinutes(7);
  await expect.poll(() => statuses, pollOptions).toContain(400);
  for (const tab of [page, other, page, other]) await readToken(tab);
  expect(statuses).toEqual([500, 400]);
});

it('switches all tabs to the user who has signed in last', options, async () => {
  const late = await open(`${url}/console/`, null);
  await link(late, 'Ada').waitFor();
  const early = await late.context().newPage();
  await early.goto(`${url}/console/`, { waitUntil: 'commit' });
  await link(early, 'Log in').click();
  await button(early, 'admin, account').waitFor();
  // The provider must forget the first user.
  await late.context().clearCookies({ name: /^_session/ });
  await link(late, 'Ada').click();
  for (const tab of [late, early]) await sees(tab, /\bada\b/);
  expect(await early.locator('body').innerText()).not.toMatch(/^admin$/m);
});
