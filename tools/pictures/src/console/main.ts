/**
 * Takes screenshots of the built console for review:
 * `npm run console -w tools/pictures -- [--both] [--quick] [scene…]`.
 * Each scene is taken light on a desktop and dark on a phone. `--both` takes both colour schemes
 * in each size, and `--quick` skips the checks, which take most of the time.
 * It fails if a scene can't be set up, if axe finds a violation, or if a page is too wide.
 * No API runs. The responses come from responses.ts.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { required } from '@windlass/base';
import { findChromium } from '@windlass/testkit';
import { defectsIn, desktop, phone } from '@windlass/testkit/pages';
import { type Browser, chromium, type Page, type Route } from 'playwright-core';
import { NOW_MS } from './deployments.ts';
import { toLogStream } from './logs.ts';
import { defaultResponses } from './responses.ts';
import type { Scene } from './scene.ts';
import { scenes } from './scenes.ts';

const ORIGIN = 'https://us-east.example';
const dist = join(import.meta.dirname, '../../../../apps/console/dist');
const output = join(import.meta.dirname, '../../../../.windlass/pictures');
/** Longer pages only repeat their rows. */
const HEIGHT_MAX = 1_500;
/** Longer than the 5 s between polls, which some scenes wait for. */
const STEP_TIMEOUT_MS = 20_000;
const PAGES_AT_ONCE = 3;

const regions = [
  { name: 'us-east', url: `${ORIGIN}/console/` },
  { name: 'us-west', url: 'https://us-west.example' },
];

function serveFile(route: Route, { signIn: kind }: Scene): Promise<void> {
  const path = new URL(route.request().url()).pathname.replace('/console', '');
  const settings = { signIn: { kind: kind ?? 'proxy' }, regions };
  if (path === '/settings.json') return route.fulfill({ json: settings });
  return route.fulfill({ path: join(dist, path.startsWith('/assets/') ? path : 'index.html') });
}

function serveApiRequest(route: Route, scene: Scene): Promise<void> {
  const { pathname, searchParams } = new URL(route.request().url());
  const method = route.request().method();
  const isChange = method !== 'GET' && !searchParams.has('dryRun');
  const key = pathname.replace('/api/v1', isChange ? `${method} ` : '');
  // A response for `<path>?waited` is only for the requests with that filter.
  const responses = { ...defaultResponses, ...scene.responses };
  const response =
    (searchParams.get('waited') === 'true' && responses[`${key}?waited`]) || responses[key];
  if (response === undefined) {
    report(`${scene.path}: responses.ts has no response for ${key}`);
    return route.abort();
  }
  if (typeof response === 'string') {
    const isStream = route.request().headers()['accept'] === 'text/event-stream';
    return route.fulfill(isStream ? toLogStream(response) : { body: response });
  }
  const status =
    'status' in response && typeof response.status === 'number' ? response.status : 200;
  return route.fulfill({ status, json: response, headers: { etag: '"1"' } });
}

const isData = ({ pathname }: URL) => /^\/api\/v1\/(?!me$)/.test(pathname);

/** A dialog's button can have the same name as the one that opened it. */
async function press(page: Page, name: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  const where = (await dialog.isVisible()) ? dialog : page;
  const find = (role: 'button' | 'menuitem') => where.getByRole(role, { name, exact: true });
  const segment = where.locator(`input[type=radio][value="${name}"] + label`);
  await find('button').or(find('menuitem')).or(segment).click();
}

async function setUpScene(page: Page, scene: Scene): Promise<void> {
  const { path, outage, steps = [], shows } = scene;
  const fail = () => page.route(isData, (route) => route.fulfill({ status: 504, body: '' }));
  await page.clock.setFixedTime(NOW_MS);
  await page.route('**/console/**', (route) => serveFile(route, scene));
  await page.route('**/api/v1/**', (route) => serveApiRequest(route, scene));
  if (outage === 'hangs') await page.route(isData, () => undefined);
  if (outage === 'fails') await fail();
  await page.goto(`${ORIGIN}/console${path}`);
  await page.locator('h1', { hasNotText: 'Loading…' }).waitFor();
  if (outage === 'hangs') return;
  const filled = () => page.waitForFunction("!document.body.innerText.includes('Loading…')");
  await filled();
  if (outage === 'late') {
    await fail();
    await page.clock.setFixedTime(NOW_MS + 40_000);
    await page.getByText('40 s old').waitFor();
  }
  for (const step of steps) {
    // The page behind a dialog can have a field of the same name.
    const where = step === steps[0] ? page : page.getByRole('dialog');
    if (typeof step === 'string') await press(page, step);
    else
      await where
        .getByRole('textbox', { name: step[0] })
        .or(where.getByRole('combobox', { name: step[0], exact: true }))
        .fill(step[1]);
  }
  if (shows !== undefined) await page.getByText(shows).waitFor();
  else if (steps.length > 0) await page.getByRole('dialog').waitFor();
  await filled();
}

/** Returns the defects of the scene, each with the name of its picture. */
async function takePictures(page: Page, name: string): Promise<string[]> {
  await page.evaluate('document.fonts.ready');
  await page.mouse.move(0, 0);
  const hasDialog = await page.getByRole('dialog').isVisible();
  const defects: string[] = [];
  for (const [viewport, checked, other] of [
    [desktop, 'light', 'dark'],
    [phone, 'dark', 'light'],
  ] as const) {
    const toFile = (scheme: string) => `${name}.${viewport.width}.${scheme}.png`;
    await page.setViewportSize(viewport);
    if (!hasDialog) {
      const height = await page.evaluate<number>('document.documentElement.scrollHeight');
      await page.setViewportSize({ ...viewport, height: Math.min(height, HEIGHT_MAX) });
    }
    for (const scheme of options.both ? [other, checked] : [checked]) {
      await page.emulateMedia({ colorScheme: scheme });
      await page.locator(`html[data-mantine-color-scheme=${scheme}]`).waitFor();
      const found = options.quick ? [] : await defectsIn(page, scheme);
      defects.push(...found.map((defect) => `${toFile(scheme)}: ${defect}`));
      await page.screenshot({ path: join(output, toFile(scheme)) });
    }
  }
  return defects;
}

async function captureScene(browser: Browser, name: string): Promise<void> {
  const scene = required(scenes[name], `a scene named ${name} in scenes.ts`);
  const page = await browser.newPage({ timezoneId: 'UTC', viewport: desktop });
  page.setDefaultTimeout(STEP_TIMEOUT_MS);
  page.on('pageerror', (error) => report(`${name}: ${error.message}`));
  try {
    await setUpScene(page, scene);
    for (const defect of await takePictures(page, name)) report(defect);
  } catch (error) {
    report(`${name}: ${String(error)}`);
    await page.screenshot({ path: join(output, `${name}.failed.png`) }).catch(() => undefined);
  }
  await page.close();
}

function report(defect: string): void {
  console.error(defect);
  process.exitCode = 1;
}

const { values: options, positionals } = parseArgs({
  options: { both: { type: 'boolean' }, quick: { type: 'boolean' } },
  allowPositionals: true,
});
const queue = (positionals.length > 0 ? positionals : Object.keys(scenes)).values();
const browser = await chromium.launch({
  executablePath: required(findChromium(), 'Chromium on the PATH, or in CHROMIUM'),
});
try {
  await Promise.all(
    Array.from({ length: PAGES_AT_ONCE }, async () => {
      for (const name of queue) await captureScene(browser, name);
    }),
  );
  console.log(`The pictures are in ${output}`);
} finally {
  await browser.close();
}
