import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { sees } from '../browser.ts';
import { type Area, button, open, stack } from '../context.ts';
import { untilState } from '../failures.ts';

/** KWOK serves this file as the log of containers with this name. */
const container = 'scripted-log';
const getFile = () => join(dirname(stack.cluster.kubeconfigPath), 'pod.log.scripted');

function write(lines: readonly string[]): void {
  const time = new Date().toISOString();
  appendFileSync(getFile(), lines.map((line) => `${time} stdout F ${line}\n`).join(''));
}

export const logs: Area = {
  async prepare() {
    await stack.client.putDeployment('chatty', {
      image: 'shop/chatty:1',
      containers: [{ name: container, image: 'shop/sidecar:1' }],
    });
    await untilState(stack, 'chatty', 'healthy');
  },
  tests() {
    it('follows a sidecar through an outage, and searches and downloads its log', async () => {
      const old = Array.from({ length: 20_000 }, (_, index) => `request ${index}.`);
      writeFileSync(getFile(), '');
      write(old);
      const page = await open('deployments/chatty?tab=logs&lines=100000');
      const log = page.getByRole('region', { name: 'Log' });
      await sees(log, /KWOK/);
      await page.getByRole('combobox', { name: 'Container' }).selectOption(container);
      await sees(log, /request 19999\./);
      expect(await log.innerText()).not.toContain('request 19000.');

      write(['\x1b[31m<b>failed</b>\x1b[0m\x1b[2J']);
      await sees(log.locator('.red', { hasText: 'failed' }), /^<b>failed<\/b>$/);
      await log.press('Home');
      await sees(log, /request 0\./);
      await stack.api.kill();
      await sees(page, /Reconnecting/);
      write(['during the outage']);
      await stack.api.start();
      await sees(page, /Live.*20,002 lines/s);
      expect(await log.innerText()).toContain('request 0.');
      await button(page, 'Jump to latest').click();
      await sees(log, /during the outage/);

      const search = page.getByRole('textbox', { name: 'Search the log' });
      await search.fill('777.');
      await sees(page, /20 of 20/);
      await search.press('Enter');
      await sees(log.locator('.log-line:has([aria-current=true])'), /^request 777\.$/);

      const [download] = await Promise.all([
        page.waitForEvent('download'),
        button(page, 'Download').click(),
      ]);
      const saved = readFileSync(await download.path(), 'utf8').replaceAll(/^\S+ /gm, '');
      expect(saved).toBe([...old, '<b>failed</b>', 'during the outage', ''].join('\n'));
    });
  },
};
