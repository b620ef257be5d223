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

export const deployments: Area = {
  prepare: () => Promise.all(inputs.map(({ input }) => crash(stack, `checkout-${input}`))),
  tests() {
    describe.each(inputs)('by $input', ({ input, press, viewport }) => {
      it('leads from a crash to its log and to a healthy rollback in four steps', async () => {
        const page = await open('', 'admin', viewport);
        const row = problem(page, `checkout-${input}`);
        await sees(
          row,
          /New pods crash on startup \(exit code \d+\).*Degraded.*1\.9\.2 -> 1\.9\.3/s,
        );
        await press(link(row, 'View logs before the crash'));
        // The simulated cluster returns a fixed line.
        await sees(page.getByRole('region', { name: 'Log' }), /KWOK/);
        await seesSoon(page, /rev 2: 0 of 1 ready.*rev 1: 1 ready, serving/s);
        await press(button(page, 'Roll back to revision 1'));
        await sees(page.getByRole('dialog'), /1\.9\.3 -> \S+1\.9\.2.*would accept/s);
        await confirm(press, page, 'Roll back');
        await seesSoon(page.getByRole('main'), /^checkout-\w+\s+healthy for/i);
        expect(await fetchState(stack, `checkout-${input}`)).toBe('healthy');
        // Closing the log once broke the page.
        await page.getByRole('tab', { name: 'Pods' }).click();
        await sees(page.getByRole('table', { name: 'Pods' }), /ready/);
      });
    });
  },
};
