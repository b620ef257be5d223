/**
 * Takes pictures of the built console, to judge its looks: `npm run pictures -- [scene…]`.
 * No API runs. Chromium's calls are answered from scenes.ts.
 */
import { join } from 'node:path';
import { required } from '@windlass/base';
import { findChromium } from '@windlass/testkit';
import { type Browser, chromium, type Page, type Route } from 'playwright-core';
import type { ConsoleSettings } from '../../src/session/settings.ts';
import { NOW_MS } from './deployments.ts';
import { type Scene, scenes, usualAnswers } from './scenes.ts';

const ORIGIN = 'https://us-east.example';
const dist = join(import.meta.dirname, '../../dist');
const output = join(import.meta.dirname, '../../../../.windlass/pictures');
const viewports = [
  { width: 1_440, height: 900 },
  { width: 360, height: 740 },
];
/** Longer pages only repeat their rows. */
const HEIGHT_MAX = 1_500;

const settings: ConsoleSettings = {
  signIn: { kind: 'proxy' },
  regions: [
    { name: 'us-east', url: ORIGIN },
    { name: 'us-west', url: 'https://us-west.example' },
  ],
};

function answerFile(route: Route): Promise<void> {
  const path = new URL(route.request().url()).pathname.replace('/console', '');
  if (path === '/settings.json') return route.fulfill({ json: settings });
  return route.fulfill({ path: join(dist, path.startsWith('/assets/') ? path : 'index.html') });
}

function answerCall(route: Route, scene: Scene): Promise<void> {
  const path = new URL(route.request().url()).pathname.replace('/api/v1', '');
  const answer = scene.answers?.[path] ?? usualAnswers[path];
  if (answer === undefined) throw new Error(`scenes.ts has no answer for ${path}`);
  if (typeof answer === 'string') return route.fulfill({ body: answer });
  return route.fulfill({ json: answer, headers: { etag: '"1"' } });
}

const isData = ({ pathname }: URL) => /^\/api\/v1\/(?!me$)/.test(pathname);

async function stage(page: Page, scene: Scene): Promise<void> {
  const { path, outage, click } = scene;
  const fail = () => page.route(isData, (route) => route.fulfill({ status: 504, body: '' }));
  await page.clock.setFixedTime(NOW_MS);
  await page.route('**/console/**', answerFile);
  await page.route('**/api/v1/**', (route) => answerCall(route, scene));
  if (outage === 'hangs') await page.route(isData, () => undefined);
  if (outage === 'fails') await fail();
  await page.goto(`${ORIGIN}/console${path}`);
  await page.locator('.frame h1').waitFor();
  if (outage === 'hangs') return;
  const filled = () => page.waitForFunction(() => !document.body.innerText.includes('Loading…'));
  await filled();
  if (outage === 'late') {
    await fail();
    await page.clock.setFixedTime(NOW_MS + 40_000);
    await page.getByText('40 s old').waitFor();
  }
  if (click !== undefined) {
    await page.getByRole('button', { name: click, exact: true }).click();
    await page.getByRole('dialog').waitFor();
    await filled();
  }
}

async function photograph(browser: Browser, name: string, scene: Scene): Promise<void> {
  const page = await browser.newPage({
    timezoneId: 'UTC',
    viewport: { width: 1_440, height: 900 },
  });
  await stage(page, scene);
  await page.evaluate(() => document.fonts.ready);
  for (const viewport of viewports) {
    await page.setViewportSize(viewport);
    const { width, height } = await page.evaluate(() => {
      const { scrollWidth, scrollHeight } = document.documentElement;
      return { width: scrollWidth, height: scrollHeight };
    });
    if (width > viewport.width) console.log(`${name} needs ${width} of ${viewport.width} px`);
    if (scene.click === undefined) {
      await page.setViewportSize({ ...viewport, height: Math.min(height, HEIGHT_MAX) });
    }
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-mantine-color-scheme=${colorScheme}]`).waitFor();
      await page.screenshot({ path: join(output, `${name}.${viewport.width}.${colorScheme}.png`) });
    }
  }
  await page.close();
}

const wanted = process.argv.slice(2);
const browser = await chromium.launch({
  executablePath: required(findChromium(), 'Chromium on the PATH, or in CHROMIUM'),
});
try {
  for (const [name, scene] of Object.entries(scenes)) {
    if (wanted.length === 0 || wanted.includes(name)) await photograph(browser, name, scene);
  }
  console.log(`The pictures are in ${output}`);
} finally {
  await browser.close();
}
