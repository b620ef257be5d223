import { bodyOf } from '@windlass/api-client';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sees, seesSoon } from '../browser.ts';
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
import {
  crash,
  deadLetters,
  failOperation,
  fetchState,
  laggingShard,
  stuckLock,
  untilState,
} from '../failures.ts';

export const locksAndStreams: Area = {
  tests() {
    describe.each(inputs)('by $input', ({ input, press, viewport }) => {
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
        await confirm(press, page, 'Force-release');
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
        const runbook = await page
          .getByRole('link', { name: 'runbook' })
          .first()
          .getAttribute('href');
        expect((await fetch(runbook ?? '')).status).toBe(200);
        await page.goBack();
        await sees(page.locator('a:focus'), /^kds-consumer$/);
      });
    });
  },
};
