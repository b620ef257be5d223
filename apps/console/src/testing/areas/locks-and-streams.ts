import { expect, it, onTestFinished } from 'vitest';
import { byKeyboard, sees, seesSoon } from '../browser.ts';
import { type Area, button, confirm, link, open, problem, stack } from '../context.ts';
import { laggingShard, stuckLock } from '../failures.ts';

export const locksAndStreams: Area = {
  tests() {
    it('force-releases a lock by keyboard, so that the next waiter gets it', async () => {
      const [lock, other] = await Promise.all([
        stuckLock(stack, 'invoice-42'),
        stuckLock(stack, 'report'),
      ]);
      onTestFinished(async () => void (await Promise.all([lock.close(), other.close()])));
      const page = await open('locks?prefix=invoice');
      const waited = page.getByRole('table', { name: 'Locks with waiters' });
      await seesSoon(waited, /^(?!.*report).*invoice-42.*billing-7.*1 · billing-2/s);
      await byKeyboard(button(waited, 'Force release invoice-42'));
      await byKeyboard(page.getByLabel('Reason'));
      await page.keyboard.type('it hangs');
      const command = /windlass lock release invoice-42 --token \d+ --reason 'it hangs'/;
      await sees(page.getByRole('dialog'), command);
      await confirm(byKeyboard, page, 'Force release');
      expect(await lock.granted).toBe(true);
    });

    it('stops showing a leader when no node responds', async () => {
      const page = await open('locks');
      const nodes = page.getByRole('region', { name: 'Nodes' });
      await sees(nodes, /1 of 1 node is up.*Leader\s+Term \d+/s);
      const [node] = stack.lockmgr.nodes;
      await node?.kill();
      onTestFinished(() => node?.start());
      await seesSoon(nodes, /^Nodes\s+\S+\s+Unknown\s+Last seen \d+ s ago$/);
      expect(await nodes.getByText('Leader').count()).toBe(0);
    });

    it('leads from a lagging shard to its tile, its chart and its runbook', async () => {
      const shard = await laggingShard(stack);
      onTestFinished(shard.close);
      const page = await open('');
      await seesSoon(problem(page, 'kds-consumer'), /Shard 17 is 41 min behind/);
      await link(problem(page, 'kds-consumer'), 'kds-consumer').click();
      await page.getByRole('img', { name: '1 shard lagging' }).waitFor();
      await seesSoon(page, /Latest: 41 min.*The API started .* ago/s);
      // `open` fails the test if the content security policy has blocked anything.
      const chart = page.getByLabel(/^Highest lag of any shard.*peak: 41 min/);
      await chart.locator('.recharts-area-dot').last().hover({ force: true });
      await sees(page.locator('.mantine-ChartTooltip-tooltip'), /\d:\d\d\s+Highest lag\s+41 min/);
      const runbook = await page.getByRole('link', { name: /runbook/i }).getAttribute('href');
      expect((await fetch(runbook ?? '')).status).toBe(200);
      await page.goBack();
      await sees(page.locator('a:focus'), /^kds-consumer$/);
    });
  },
};
