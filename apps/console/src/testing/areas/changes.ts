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

export const changes: Area = {
  tests() {
    it('does not undo a change that was made while the dialog was open', async () => {
      await stack.client.putDeployment('shared', { image: 'shop/shared:1' });
      await untilState(stack, 'shared', 'healthy');
      const page = await open('deployments/shared');
      await button(page, 'Pause…').click();
      await sees(page.getByRole('dialog'), /would accept/);
      await stack.client.putDeployment('shared', { image: 'shop/shared:2' });
      await button(page.getByRole('dialog'), 'Pause').click();
      await sees(page.getByRole('dialog'), /changed in the meantime/);
      const params = { path: { id: 'shared' } };
      const history = await bodyOf(
        stack.client.GET('/api/v1/deployments/{id}/history', { params }),
      );
      expect(history.items).toHaveLength(2);
    });
  },
};
