/**
 * The console in Chromium, on real servers. All failures are caused at the start. The first tests
 * don't need them, and run while they develop. The last test kills the servers.
 */
import { bodyOf } from '@windlass/api-client';
import { findChromium, freePorts, isMissing } from '@windlass/testkit';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  byKeyboard,
  byPointer,
  desktop,
  findDefects,
  newPage,
  openSecondTab,
  phone,
  sees,
  seesSoon,
} from './testing/browser.ts';
import {
  crash,
  deadLetters,
  failOperation,
  fetchState,
  laggingShard,
  stuckLock,
  untilState,
} from './testing/failures.ts';
import { startProvider } from './testing/provider.ts';
import { startProxy } from './testing/proxy.ts';
import { type Stack, startStack, waitOptions } from './testing/stack.ts';

const executablePath = findChromium() ?? '';
const pollOptions = { timeout: waitOptions.deadlineMs, interval: 200 };
const inputs = [
  { input: 'pointer', press: byPointer, viewport: phone },
  { input: 'keyboard', press: byKeyboard, viewport: desktop },
];
const lists = ['', 'deployments', 'databases', 'dead-letters', 'locks', 'streams', 'audit'];

let browser: Browser;
let stack: Stack;
let failures: Promise<unknown>;

async function open(url: string, user: string | null = 'admin', viewport = desktop): Promise<Page> {
  const { page, errors } = await newPage(browser, user, viewport);
  onTestFinished(async () => {
    await page.context().close();
    expect(errors).toEqual([]);
  });
  await page.goto(url.startsWith('http') ? url : `${stack.api.url}/console/${url}`);
  return page;
}

async function loaded(page: Page): Promise<void> {
  await page.locator('.frame h1').waitFor();
  await sees(page, /^(?!.*Loading…)/s);
}

const link = (where: Page | Locator, name: string) =>
  where.getByRole('link', { name, exact: true }).first();
const button = (where: Page | Locator, name: string | RegExp) =>
  where.getByRole('button', { name }).first();
const problem = (page: Page, name: string) =>
  page.getByRole('listitem').filter({ has: link(page, name) });

const isSkipped = isMissing('chromium-headless-shell');

describe.skipIf(isSkipped)('the console (needs Chromium)', { timeout: 300_000 }, () => {
  beforeAll(async () => {
    // Emulating a GPU takes more CPU time than drawing without one.
    const launching = chromium.launch({ executablePath, args: ['--disable-gpu'] });
    [stack, browser] = await Promise.all([startStack(), launching]);
    failures = Promise.all([
      ...inputs.map(({ input }) => crash(stack, `checkout-${input}`)),
      ...inputs.map(({ input }) => failOperation(stack, `orders-${input}`)),
      deadLetters(
        stack,
        'cart',
        inputs.map(({ input }) => `cart-${input}`),
      ),
    ]);
    // The tests that await `failures` report the error.
    failures.catch(() => {});
  }, 300_000);
  afterAll(() => Promise.all([browser?.close(), stack?.stop()]));

  describe('while the failures develop', () => {
    firstVisit();
  });
  describe('with a provider, behind a proxy with a path prefix', () => {
    signInWithProvider();
  });
  describe('with failures', () => {
    beforeAll(() => failures, 300_000);
    accessibility();
    describe.each(inputs)('by $input', (each) => {
      journeys(each);
    });
    conflicts();
    outages();
  });
});

function firstVisit(): void {
  it('opens at /, prompts for a name, and loads at most 250 KB', async () => {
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
    await sees(page, /admin, admin.*Control plane/s);
    const files = await page.evaluate(async () => {
      await document.fonts.ready;
      return performance.getEntries().map((entry) => entry.toJSON());
    });
    const ours = files.filter(
      ({ name, transferSize }) => transferSize > 0 && !name.includes('/api/'),
    );
    expect(ours.map(({ name }) => name).join()).toMatch(/^(?!.*oidc).*\.woff2/);
    expect(ours.reduce((sum, { transferSize }) => sum + transferSize, 0)).toBeLessThan(250_000);
    const other = await openSecondTab(page);
    await button(page, 'Sign out').click();
    for (const tab of [page, other]) await tab.getByLabel('Name').waitFor();
    await other.close();
  });

  it('has all pages in the single pod, without locks and streams', async () => {
    const page = await open(`${stack.pod.url}/console/`);
    await sees(page, /Locks\s+Not connected\s+Streams\s+Not connected/);
    for (const name of ['Deployments', 'Databases', 'Dead letters', 'Locks', 'Streams', 'Audit']) {
      await link(page.getByRole('navigation'), name).click();
      await page.getByRole('heading', { name, level: 1 }).waitFor();
      await loaded(page);
      expect(await page.getByRole('alert').allInnerTexts()).toEqual([]);
      if (name === 'Locks' || name === 'Streams') await sees(page, /not connected/);
    }
    await page.goto(`${stack.pod.url}/console/deployments/%E0%A4`);
    await sees(page, /Page not found/);
  });

  it('needs no sign-in behind a proxy, and reports when its session expires', async () => {
    const page = await open('audit', null);
    await page.setExtraHTTPHeaders({ 'x-user-id': 'ada' });
    await page.reload();
    await sees(page.getByRole('banner'), /^(?!.*Sign out).*ada/s);
    const location = 'https://login.example.com/';
    await page.route('**/api/**', (route) => route.fulfill({ status: 302, headers: { location } }));
    await link(page, 'Databases').click();
    await button(page, 'Sign in again').waitFor();
    expect(await findDefects(page)).toEqual([]);
    await page.unrouteAll();
    await button(page, 'Sign in again').click();
    await page.getByRole('heading', { name: 'Databases' }).waitFor();
    await sees(page, /^(?!.*session has expired)/s);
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
    await sees(page, /us-east.*admin, admin/s);
    expect(page.url()).toBe(address);
    await page.reload({ waitUntil: 'commit' });
    await sees(page, /admin, admin/);
    expect(page.url()).toBe(address);
    const stored = await page.evaluate(() => [localStorage, sessionStorage].flatMap(Object.keys));
    expect(stored).toEqual([]);

    const renewal = page.waitForResponse((it) =>
      /refresh_token/.test(it.request().postData() ?? ''),
    );
    await page.clock.setSystemTime(Date.now() + 400_000);
    await link(page, 'Audit').click();
    const { access_token: token } = await (await renewal).json();
    const call = page.waitForResponse(
      (it) => it.request().headers()['authorization'] === `Bearer ${token}`,
    );
    await link(page, 'Databases').click();
    expect((await call).status()).toBe(200);

    const other = await openSecondTab(page);
    await button(page, 'Sign out').click();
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

  it('keeps the prefix in redirects, the runbooks and Swagger UI', async () => {
    const page = await open(`${apiUrl}/`, null);
    await link(page, 'Log in').click();
    await sees(page, /admin, admin/);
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
      await loaded(page);
      defects.push(...(await findDefects(page)).map((defect) => `/${path}: ${defect}`));
    }
    await button(page, 'Roll back…').click();
    await sees(page.getByRole('dialog'), /would accept/);
    expect([...defects, ...(await findDefects(page))]).toEqual([]);
  });
}

function journeys({ input, press, viewport }: (typeof inputs)[number]): void {
  const confirm = (page: Page, verb: string) => press(button(page.getByRole('dialog'), verb));

  it('leads from a crash to its log and to a healthy rollback in four steps', async () => {
    const page = await open('', 'admin', viewport);
    const row = problem(page, `checkout-${input}`);
    await sees(row, /New pods crash on startup \(exit code \d+\).*Degraded.*1\.9\.2 -> 1\.9\.3/s);
    await press(link(row, 'View logs before the crash'));
    // The simulated cluster returns a fixed line.
    await sees(page.getByRole('region', { name: 'Log' }), /KWOK/);
    await seesSoon(page, /rev 2: 0 of 1 ready.*rev 1: 1 ready, serving/s);
    await press(button(page, 'Roll back to revision 1'));
    await sees(page.getByRole('dialog'), /1\.9\.3 -> \S+1\.9\.2.*would accept/s);
    await confirm(page, 'Roll back');
    await seesSoon(page.getByRole('main'), /^checkout-\w+\s+healthy for/i);
    expect(await fetchState(stack, `checkout-${input}`)).toBe('healthy');
    // Closing the log once broke the page.
    await page.getByRole('tab', { name: 'Pods' }).click();
    await sees(page.getByRole('table', { name: 'Pods' }), /ready/);
  });

  it('retries a failed operation', async () => {
    const page = await open('', 'admin', viewport);
    const row = problem(page, `orders-${input}`);
    await sees(row, /restart.*failed/s);
    await press(button(row, 'Retry restart'));
    await confirm(page, 'Retry');
    await sees(page, /History.*failed.*restart accepted/s);
    expect(await button(page, 'Retry…').count()).toBe(0);
    await expect.poll(() => fetchState(stack, `orders-${input}`), pollOptions).toBe('healthy');
  });

  it('replays a dead letter', async () => {
    const page = await open('', 'admin', viewport);
    await press(link(problem(page, 'dead letters'), 'View dead letters'));
    await press(button(page, `Replay… cart-${input}`));
    await sees(page.getByRole('dialog'), /failed after 4 attempts.*webhook/s);
    await confirm(page, 'Replay');
    await expect.poll(() => fetchState(stack, `cart-${input}`), pollOptions).toBe('healthy');
  });

  it('force-releases a lock, so that the next waiter gets it', async () => {
    const lock = await stuckLock(stack, `invoice-${input}`);
    onTestFinished(async () => void (await lock.close()));
    const page = await open('', 'admin', viewport);
    await press(link(page, 'Locks'));
    await sees(page, new RegExp(`invoice-${input}.*billing-7.*<-\\sbilling-2`, 's'));
    await press(button(page, `Force-release… invoice-${input}`));
    await sees(page.getByRole('dialog'), /does not stop the holder/);
    await press(page.getByLabel('Reason'));
    await page.keyboard.type('it hangs');
    await confirm(page, 'Force-release');
    expect(await lock.granted).toBe(true);
  });

  it('leads from a lagging shard to its worker and its runbook', async () => {
    const shard = await laggingShard(stack);
    onTestFinished(shard.close);
    const page = await open('', 'admin', viewport);
    await seesSoon(
      problem(page, 'kds-consumer'),
      /Shard 17 is 41 min behind, and its lag is growing/,
    );
    await press(link(problem(page, 'kds-consumer'), 'kds-consumer'));
    await sees(page, /Behind\s+kds-consumer-1\s+Shard 17/);
    const runbook = await page.getByRole('link', { name: 'runbook' }).first().getAttribute('href');
    expect((await fetch(runbook ?? '')).status).toBe(200);
    await page.goBack();
    await sees(page.locator('a:focus'), /^kds-consumer$/);
  });
}

function conflicts(): void {
  it('does not undo a change that was made while the dialog was open', async () => {
    await stack.client.putDeployment('shared', { image: 'shop/shared:1' });
    await untilState(stack, 'shared', 'healthy');
    const page = await open('deployments/shared');
    await button(page, 'Pause…').click();
    await sees(page.getByRole('dialog'), /would accept/);
    await stack.client.putDeployment('shared', { image: 'shop/shared:2' });
    await button(page.getByRole('dialog'), 'Pause').click();
    await sees(page.getByRole('dialog'), /changed in the meantime/);
    const params = { path: { id: 'shared' } };
    const history = await bodyOf(stack.client.GET('/api/v1/deployments/{id}/history', { params }));
    expect(history.items).toHaveLength(2);
  });
}

function outages(): void {
  it('reports outages of NATS, the lock manager, PostgreSQL and the API, and recovers', async () => {
    const { nats, lockmgr, postgres, api } = stack;
    const page = await open('');
    const working =
      /^(?!.*(?:[Uu]navailable|as of|unreachable| old\b)).*1 of 1 node.*Control plane/s;
    await seesSoon(page, working);
    await Promise.all([nats.current().process.kill(), lockmgr.nodes[0]?.kill()]);
    await seesSoon(
      page.getByRole('list', { name: 'Problems' }),
      /(?=.*NATS\s+Unavailable)(?=.*lock[^\n]*\s+Unavailable)/s,
    );
    await postgres.current().process.kill();
    const [late, developer] = await Promise.all([open(''), open('', 'ada')]);
    await Promise.all([
      ...[page, late].map((each) => seesSoon(each, /PostgreSQL\s+Unavailable/)),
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
