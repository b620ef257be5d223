/** The servers and the browser that all tests share, and how they find things on a page. */
import { findChromium } from '@windlass/testkit';
import { desktop, phone } from '@windlass/testkit/pages';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { byKeyboard, byPointer, newPage } from './browser.ts';
import { type Stack, startStack, waitOptions } from './stack.ts';

/** The tests of one part of the console. */
export type Area = {
  /** Causes the failures that its tests need. They develop while earlier tests run. */
  readonly prepare?: () => Promise<unknown>;
  readonly tests: () => void;
};

export const pollOptions = { timeout: waitOptions.deadlineMs, interval: 200 };
export const inputs = [
  { input: 'pointer', press: byPointer, viewport: phone },
  { input: 'keyboard', press: byKeyboard, viewport: desktop },
];

let browser: Browser;
export let stack: Stack;

export async function open(
  url: string,
  user: string | null = 'admin',
  viewport = desktop,
): Promise<Page> {
  const { page, errors } = await newPage(browser, user, viewport);
  onTestFinished(async () => {
    await page.context().close();
    expect(errors).toEqual([]);
  });
  await page.goto(url.startsWith('http') ? url : `${stack.api.url}/console/${url}`);
  return page;
}

export const link = (where: Page | Locator, name: string) =>
  where.getByRole('link', { name, exact: true }).first();
export const button = (where: Page | Locator, name: string | RegExp) =>
  where.getByRole('button', { name }).first();
export const problem = (page: Page, name: string) =>
  page
    .getByRole('list', { name: 'Problems' })
    .getByRole('listitem')
    .filter({ has: link(page, name) });

export const confirm = (press: typeof byPointer, page: Page, verb: string) =>
  press(button(page.getByRole('dialog'), verb));

/** Returns a function that stops everything. */
export async function start(): Promise<() => Promise<unknown>> {
  const [started, stopBrowser] = await Promise.all([startStack(), startBrowser()]);
  stack = started;
  return () => Promise.all([stopBrowser(), stack.stop()]);
}

/** For tests with their own servers. Returns a function that stops it. */
export async function startBrowser(): Promise<() => Promise<void>> {
  // Emulating a GPU takes more CPU time than drawing without one.
  browser = await chromium.launch({
    executablePath: findChromium() ?? '',
    args: ['--disable-gpu'],
  });
  return () => browser.close();
}
