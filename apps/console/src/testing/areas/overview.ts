import { phone } from '@windlass/testkit/pages';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';
import { byKeyboard, sees, seesSoon } from '../browser.ts';
import {
  type Area,
  button,
  confirm,
  inputs,
  link,
  open,
  pollOptions,
  problem,
  stack,
} from '../context.ts';
import { deadLetters, fetchState } from '../failures.ts';

export const overview: Area = {
  prepare: () =>
    deadLetters(
      stack,
      'cart',
      inputs.map(({ input }) => `cart-${input}`),
    ),
  tests() {
    frame();
    describe.each(inputs)('by $input', ({ input, press, viewport }) => {
      it('replays a dead letter, and finds its deployment with Ctrl+K', async () => {
        const page = await open('', 'admin', viewport);
        await press(link(problem(page, 'dead letters'), 'View dead letters'));
        await press(button(page, `Replay cart-${input}`));
        await sees(page.getByRole('dialog'), /failed after 4 attempts.*webhook/s);
        await confirm(press, page, 'Replay');
        await expect.poll(() => fetchState(stack, `cart-${input}`), pollOptions).toBe('healthy');
        await search(page, `RT-${input}`, new RegExp(`^cart-${input}`));
        await page.getByRole('heading', { name: `cart-${input}`, level: 1 }).waitFor();
      });
    });
  },
};

async function search(page: Page, text: string, first: RegExp): Promise<void> {
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox', { name: 'Search' }).fill(text);
  await sees(page.getByRole('listbox'), first);
  await page.keyboard.press('Enter');
}

function frame(): void {
  it('keeps a filter until it is cleared', async () => {
    const page = await open('');
    await problem(page, 'dead letters').waitFor();
    await search(page, 'elsewhere', /^Filter by the namespace/);
    await link(page, 'Dead letters').click();
    await page.reload();
    await sees(page, /No dead letters match/);
    await link(page, 'Overview').click();
    await sees(page, /Deployments\s+0\s+in total/);
    await button(page, 'Clear filter').click();
    await problem(page, 'dead letters').waitFor();
    expect(await button(page, 'Clear filter').count()).toBe(0);
  });

  it("uses the server's clock, if the browser's is ten minutes ahead", async () => {
    const page = await open('', null);
    await page.clock.setSystemTime(Date.now() + 600_000);
    await page.getByLabel('Name').fill('admin');
    await page.keyboard.press('Enter');
    await sees(page.getByRole('banner'), /Updated \d+ s ago/);
    await page.route('**/api/**', (route) => route.fulfill({ status: 504, body: '' }));
    await seesSoon(page.getByRole('banner'), /\d+ s old/);
    const shown = await page.getByRole('status').locator('time').getAttribute('datetime');
    expect(Math.abs(Date.parse(shown ?? '') - Date.now())).toBeLessThan(120_000);
  });

  it('keeps the keyboard in the drawer of a phone, and returns it', async () => {
    const page = await open('', 'nobody', phone);
    await sees(page, /Deploy your first app.*\/cli\.tgz.*--user\s+nobody.*deployment: hello/s);
    await byKeyboard(button(page, 'Menu'));
    const drawer = page.getByRole('dialog');
    await drawer.locator(':focus').waitFor();
    await page.keyboard.press('Shift+Tab');
    expect(await drawer.locator(':focus').innerText()).toBe('Guide');
    await page.keyboard.press('Escape');
    await page.locator('[aria-label=Menu]:focus').waitFor();
  });
}
