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

export const databases: Area = {
  prepare: () => Promise.all(inputs.map(({ input }) => failOperation(stack, `orders-${input}`))),
  tests() {
    describe.each(inputs)('by $input', ({ input, press, viewport }) => {
      it('retries a failed operation', async () => {
        const page = await open('', 'admin', viewport);
        const row = problem(page, `orders-${input}`);
        await sees(row, /restart.*failed/s);
        await press(button(row, 'Retry restart'));
        await confirm(press, page, 'Retry');
        await sees(page, /History.*failed.*restart accepted/s);
        expect(await button(page, 'Retry…').count()).toBe(0);
        await expect.poll(() => fetchState(stack, `orders-${input}`), pollOptions).toBe('healthy');
      });
    });
  },
};
