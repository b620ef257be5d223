/**
 * The console in Chromium, on real servers. All failures are caused at the start. The first tests
 * don't need them, and run while they develop. The last test kills the servers.
 */
import { freePorts, isMissing } from '@windlass/testkit';
import type { Page } from 'playwright-core';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { changes } from './testing/areas/changes.ts';
import { databases } from './testing/areas/databases.ts';
import { deployments } from './testing/areas/deployments.ts';
import { locksAndStreams } from './testing/areas/locks-and-streams.ts';
import { logs } from './testing/areas/logs.ts';
import { overview } from './testing/areas/overview.ts';
import { previews } from './testing/areas/previews.ts';
import { findDefects, loaded, openSecondTab, sees, seesSoon } from './testing/browser.ts';
import { button, link, open, stack, start } from './testing/context.ts';
import { laggingShard, stuckLock, untilState } from './testing/failures.ts';
import { startProvider } from './testing/provider.ts';
import { startProxy } from './testing/proxy.ts';

const lists = ['', 'deployments', 'databases', 'dead-letters', 'locks', 'streams', 'audit'];

const areas = { overview, deployments, changes, logs, databases, previews, locksAndStreams };

const isSkipped = isMissing('chromium-headless-shell');

describe.skipIf(isSkipped)('the console (needs Chromium)', { timeout: 300_000 }, () => {
  const prepared: Record<string, Promise<unknown>> = {};
  beforeAll(async () => {
    const stop = await start();
    for (const [name, { prepare }] of Object.entries(areas)) {
      prepared[name] = prepare?.() ?? Promise.resolve();
      // The tests that await it report the error.
      prepared[name].catch(() => {});
    }
    return stop;
  }, 600_000);

  describe('while the failures develop', () => {
    firstVisit();
  });
  describe('with a provider, behind a proxy with a path prefix', () => {
    signInWithProvider();
  });
  describe('with failures', () => {
    beforeAll(() => Promise.all(Object.values(prepared)), 300_000);
    accessibility();
  });
  describe.each(Object.entries(areas))('area %s', (name, { tests }) => {
    beforeAll(() => prepared[name], 300_000);
    tests();
  });
  describe('during outages', () => {
    outages();
  });
});

async function signOut(page: Page): Promise<void> {
  await button(page, 'admin, account').click();
  await page.getByRole('menuitem', { name: 'Sign out' }).click();
}

function firstVisit(): void {
  it('opens at /, prompts for a name, and loads at most 300 KB', async () => {
    const page = await open('audit', null);
    await button(page, 'Sign in').waitFor();
    expect(await findDefects(page)).toEqual([]);
    const devTools = await page.context().newCDPSession(page);
    await devTools.send('Network.enable');
    await devTools.send('Network.setCacheDisabled', { cacheDisabled: true });
    // The worst case: without HTTPS, browsers don't accept Brotli.
    await page.setExtraHTTPHeaders({ 'accept-encoding': 'gzip' });
    await page.goto(stack.api.url);
    await page.getByLabel('Name').fill('admin');
    await page.keyboard.press('Enter');
    await sees(page, /admin.*Control plane/s);
    const files = await page.evaluate(async () => {
      await document.fonts.ready;
      return performance.getEntries().map((entry) => entry.toJSON());
    });
    const ours = files.filter(
      ({ name, transferSize }) => transferSize > 0 && !name.includes('/api/'),
    );
    expect(ours.map(({ name }) => name).join()).toMatch(
      /^(?!.*(?:oidc|search-|yaml-|chart)).*\.woff2/,
    );
    expect(ours.reduce((sum, { transferSize }) => sum + transferSize, 0)).toBeLessThan(300_000);
    const other = await openSecondTab(page);
    await signOut(page);
    for (const tab of [page, other]) await tab.getByLabel('Name').waitFor();
    await other.close();
  });

  it('has all pages in the single pod, without locks and streams', async () => {
    const page = await open(`${stack.pod.url}/console/`);
    await sees(page, /Locks\s+Not connected.*LOCKS_ADDRESS.*Streams\s+Not connected/s);
    for (const name of [
      'Deployments',
      'Databases',
      'Dead letters',
      'Locks',
      'Streams',
      'Audit log',
      'Command line',
    ]) {
      await link(page.getByRole('navigation'), name).click();
      await page.getByRole('heading', { name, level: 1 }).waitFor();
      await loaded(page);
      expect(await page.getByRole('alert').allInnerTexts()).toEqual([]);
      if (name === 'Locks' || name === 'Streams') await sees(page, /not connected/i);
    }
    await page.goto(`${stack.pod.url}/console/deployments/%E0%A4`);
    await sees(page, /Page not found/);
  });

  it('needs no sign-in behind a proxy, and reports when its session expires', async () => {
    const page = await open('audit', null);
    await page.setExtraHTTPHeaders({ 'x-user-id': 'ada' });
    await page.reload();
    await button(page, 'ada, account').click();
    await sees(page.getByRole('menu'), /^Signed in through a proxy/);
    const location = 'https://login.example.com/';
    // The session stays expired until the page loads again, or a poll would remove the button.
    let isExpired = true;
    page.on('request', (request) => {
      if (request.isNavigationRequest()) isExpired = false;
    });
    await page.route('**/api/**', (route) =>
      isExpired ? route.fulfill({ status: 302, headers: { location } }) : route.fallback(),
    );
    await page.keyboard.press('Escape');
    await link(page, 'Databases').click();
    await sees(page.getByRole('alert').first(), /session has expired/);
    expect(await findDefects(page)).toEqual([]);
    await button(page, 'Sign in again').click();
    await expect.poll(() => isExpired).toBe(false);
    await page.getByRole('heading', { name: 'Databases' }).waitFor();
    await loaded(page);
    await expect.poll(() => page.getByRole('alert').allInnerTexts()).toEqual([]);
  });
}

function signInWithProvider(): void {
  let proxy: Awaited<ReturnType<typeof startProxy>>;
  let apiUrl: string;
  beforeAll(async () => {
    const [port = 0] = await freePorts(1);
    proxy = await startProxy(port);
    apiUrl = proxy.url;
    const provider = await startProvider(apiUrl);
    const regions = `us-east=${apiUrl},us-west=https://west.example.com`;
    const api = await stack.start('api', port, { ...provider.env, CONSOLE_REGIONS: regions });
    return () => api.kill().finally(provider.stop).finally(proxy.stop);
  });

  it('returns to the same page, renews its token, stores none, and signs out', async () => {
    const address = `${apiUrl}/console/deployments?name=c`;
    const page = await open(address, null);
    await link(page, 'Log in').click();
    await sees(page, /us-east.*admin/s);
    expect(page.url()).toBe(address);
    await page.reload({ waitUntil: 'commit' });
    await button(page, 'admin, account').waitFor();
    expect(page.url()).toBe(address);
    const stored = await page.evaluate(() => [localStorage, sessionStorage].flatMap(Object.keys));
    expect(stored).toEqual(['windlass.scope']);

    const renewal = page.waitForResponse((it) =>
      /refresh_token/.test(it.request().postData() ?? ''),
    );
    await page.clock.setSystemTime(Date.now() + 400_000);
    await link(page, 'Audit log').click();
    const { access_token: token } = await (await renewal).json();
    const call = page.waitForResponse(
      (it) => it.request().headers()['authorization'] === `Bearer ${token}`,
    );
    await link(page, 'Databases').click();
    expect((await call).status()).toBe(200);

    const other = await openSecondTab(page);
    await signOut(page);
    await page.waitForURL(/session\/end/, { waitUntil: 'commit' });
    await sees(other, /You are signed out/);
    await other.close();
  });

  it('stops after a denied sign-in, and after an unsolicited callback', async () => {
    const page = await open(`${apiUrl}/console/locks`, null);
    await link(page, 'Cancel').click();
    await sees(page, /Sign-in failed.*access_denied/s);
    expect(page.url()).toBe(`${apiUrl}/console/locks`);
    await button(page, 'Sign in again').click();
    await link(page, 'Log in').waitFor();
    await page.goto(`${apiUrl}/console/?code=stolen&state=guessed`);
    await sees(page, /was not started in this tab/);
  });

  it('keeps the prefix in redirects, the guides, the runbooks and Swagger UI', async () => {
    const page = await open(`${apiUrl}/`, null);
    await link(page, 'Log in').click();
    await button(page, 'admin, account').waitFor();
    const [guide] = await Promise.all([page.waitForEvent('popup'), link(page, 'Guide').click()]);
    await link(guide, 'the fields').click();
    await guide.waitForURL(`${apiUrl}/runbooks/docs/reference/file`);
    await page.goto(`${apiUrl}/runbooks`);
    await link(page, 'quota').click();
    await page.waitForURL(`${apiUrl}/runbooks/quota`);
    await page.goto(`${apiUrl}/swagger`);
    await page.locator('.opblock-summary-path[data-path="/api/v1/ping"]').click();
    await button(page, 'Try it out').click();
    const ping = page.waitForResponse(/api\/v1\/ping/);
    await button(page, 'Execute').click();
    expect((await ping).status()).toBe(200);
    expect(proxy.outside).toEqual([]);
  });
}

function accessibility(): void {
  it('has no axe violations, light or dark, wide or narrow', async () => {
    const [lock, shard] = await Promise.all([stuckLock(stack, 'shown'), laggingShard(stack)]);
    onTestFinished(async () => void (await Promise.all([lock.close(), shard.close()])));
    await untilState(stack, 'kds-consumer', 'behind');
    const page = await open('');
    const defects: string[] = [];
    for (const path of [...lists, 'databases/orders-pointer', 'deployments/checkout-pointer']) {
      await page.goto(`${stack.api.url}/console/${path}`);
      defects.push(...(await findDefects(page)).map((defect) => `/${path}: ${defect}`));
    }
    await button(page, /^Roll back/).click();
    await page.getByRole('dialog').waitFor();
    expect([...defects, ...(await findDefects(page))]).toEqual([]);
  });
}

/** In the list of issues, the kind and the age are between the name and the title. */
const isDown = (name: string) => String.raw`${name}[^]{0,50}Unavailable`;

function outages(): void {
  it('reports outages of NATS, the lock manager, PostgreSQL and the API, and recovers', async () => {
    const { nats, lockmgr, postgres, api } = stack;
    const page = await open('');
    const working =
      /^(?!.*(?:[Uu]navailable|[Aa]s of|unreachable| old\b)).*Control plane.*1\s+of 1 node/s;
    await seesSoon(page, working);
    await Promise.all([nats.current().process.kill(), lockmgr.nodes[0]?.kill()]);
    await seesSoon(
      page.getByRole('list', { name: 'Problems' }),
      new RegExp(`(?=.*${isDown('NATS')})(?=.*${isDown('lock')})`, 's'),
    );
    await postgres.current().process.kill();
    const [late, developer] = await Promise.all([open(''), open('', 'ada')]);
    await Promise.all([
      ...[page, late].map((each) => seesSoon(each, new RegExp(isDown('PostgreSQL')))),
      sees(developer, /PostgreSQL|database.*not (?:available|reachable)/i),
    ]);
    await late.close();

    await api.kill();
    // From here on, the pages must update without any interaction.
    await Promise.all([
      sees(page, /\d s old.*PostgreSQL.*The API is unreachable/s),
      nats.restart(),
      postgres.restart(),
      lockmgr.nodes[0]?.start(),
    ]);
    await api.start();
    await sees(page, working);
    await sees(developer, /ada.*Control plane/s);
    expect(await page.getByRole('status').innerText()).toBe('');
  });
}
