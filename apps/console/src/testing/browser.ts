/** What the tests do with a page: open it, use it by pointer or keyboard, and check it with axe. */
import { eventually } from '@windlass/testkit';
import { defectsIn, desktop, phone } from '@windlass/testkit/pages';
import type { Browser, Locator, Page } from 'playwright-core';
import { waitOptions } from './stack.ts';

/** More than the number of controls on any page. */
const tabsMax = 150;

/** A new browser profile. @param user null: not signed in */
export async function newPage(browser: Browser, user: string | null, viewport = desktop) {
  const context = await browser.newContext({ viewport });
  context.setDefaultTimeout(waitOptions.deadlineMs);
  if (user !== null)
    await context.addInitScript((name) => localStorage.setItem('windlass.user', name), user);
  const page = await context.newPage();
  /** Exceptions, and whatever the content security policy has blocked. */
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => {
    if (message.text().includes('Content Security Policy')) errors.push(message.text());
  });
  return { page, errors };
}

/** Opens the same page in the same profile, and waits until it is signed in. */
export async function openSecondTab(page: Page): Promise<Page> {
  const tab = await page.context().newPage();
  await tab.goto(page.url(), { waitUntil: 'commit' });
  await tab.getByRole('button', { name: ', account' }).waitFor();
  return tab;
}

/** Waits until the text is visible. The error contains the page's actual text. */
export function sees(where: Page | Locator, text: RegExp): Promise<void> {
  const locator = 'goto' in where ? where.locator('body') : where;
  return eventually(async () => {
    const shown = await locator.innerText();
    if (!text.test(shown)) throw new Error(`${text} isn't in:\n${shown}`);
  }, waitOptions);
}

/** Like `sees`, but triggers a refetch instead of waiting 5 s for each poll. */
export async function seesSoon(where: Page | Locator, text: RegExp): Promise<void> {
  const page = 'goto' in where ? where : where.page();
  const timer = await page.evaluate<number>(
    "setInterval(() => dispatchEvent(new Event('visibilitychange')), 700)",
  );
  await sees(where, text);
  await page.evaluate((id) => clearInterval(id), timer);
}

/** Waits for the page's own script and data. The header and the navigation appear before both. */
export async function loaded(page: Page): Promise<void> {
  await page.locator('main h1').waitFor();
  await sees(page, /^(?!.*Loading…)/s);
}

export function byPointer(target: Locator): Promise<void> {
  return target.click();
}

/** Presses Tab until the target has the focus, and then Enter. */
export async function byKeyboard(target: Locator): Promise<void> {
  await eventually(() => target.isEnabled(), waitOptions);
  const { keyboard } = target.page();
  for (let tabs = 0; tabs < tabsMax; tabs += 1) {
    if (await target.evaluate((element) => element === document.activeElement)) {
      if (!(await target.evaluate((element) => element.matches('input, textarea'))))
        await keyboard.press('Enter');
      return;
    }
    await keyboard.press('Tab');
  }
  throw new Error(`the keyboard doesn't reach ${String(target)}`);
}

/**
 * Checks the page once it has loaded: light on a phone, and dark on a desktop. tools/pictures
 * checks the other two combinations.
 */
export async function findDefects(page: Page): Promise<readonly string[]> {
  await loaded(page);
  const defects: string[] = [];
  for (const [colorScheme, size] of [
    ['light', phone],
    ['dark', desktop],
  ] as const) {
    await page.setViewportSize(size);
    const found = await defectsIn(page, colorScheme);
    defects.push(...found.map((defect) => `${colorScheme}, ${size.width} px: ${defect}`));
  }
  return defects;
}
