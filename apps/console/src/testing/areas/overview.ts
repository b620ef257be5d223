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

export const overview: Area = {
  prepare: () =>
    deadLetters(
      stack,
      'cart',
      inputs.map(({ input }) => `cart-${input}`),
    ),
  tests() {
    describe.each(inputs)('by $input', ({ input, press, viewport }) => {
      it('replays a dead letter', async () => {
        const page = await open('', 'admin', viewport);
        await press(link(problem(page, 'dead letters'), 'View dead letters'));
        await press(button(page, `Replay… cart-${input}`));
        await sees(page.getByRole('dialog'), /failed after 4 attempts.*webhook/s);
        await confirm(press, page, 'Replay');
        await expect.poll(() => fetchState(stack, `cart-${input}`), pollOptions).toBe('healthy');
      });
    });
  },
};
