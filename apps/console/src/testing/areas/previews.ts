import { bodyOf } from '@windlass/api-client';
import { eventually } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { byKeyboard, sees, seesSoon } from '../browser.ts';
import { type Area, button, confirm, link, open, stack } from '../context.ts';
import { waitOptions } from '../stack.ts';

const route = '/api/v1/previews/{pool}/{name}';

/** It has one namespace. Its deployer has the pool's name, because other tests share the cluster. */
async function createPool(pool: string): Promise<void> {
  const metadata = {
    name: `${pool}-1`,
    labels: { 'windlass.dev/team': 'wiki', 'windlass.dev/pool': pool },
    annotations: {
      'windlass.dev/deployer-users': pool,
      'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy',
      'windlass.dev/hosts': '*.wiki.example.net',
      'windlass.dev/preview-hours': '72',
    },
  };
  await stack.kubectl(
    'apply -f -',
    JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }),
  );
  onTestFinished(async () => void (await stack.kubectl(`delete namespace ${pool}-1 --wait=false`)));
}

export const previews: Area = {
  tests() {
    it('closes a preview, but not the successor of the one in the dialog', async () => {
      const pool = `${stack.cluster.namespace}-pool`;
      const params = { path: { pool, name: 'pr-1' } };
      const openPreview = () =>
        eventually(async () => {
          expect((await bodyOf(stack.client.PUT(route, { params }))).state).toBe('open');
        }, waitOptions);
      await createPool(pool);
      await openPreview();

      const page = await open('previews', pool);
      await sees(page, /0 of 1 free.*pr-1.*Open.*Expires in [23] d/s);
      expect(await page.getByLabel('Filter by team').textContent()).not.toContain(pool);
      const openDialog = async () => {
        await byKeyboard(button(page, 'Close pr-1'));
        await page.getByLabel('Type pr-1').fill('pr-1');
      };
      await openDialog();
      await stack.client.DELETE(route, { params });
      await openPreview();
      const response = page.waitForResponse((each) => each.request().method() === 'DELETE');
      await confirm(byKeyboard, page, 'Close preview');
      expect((await response).status()).toBe(410);
      await sees(page.getByRole('dialog').getByRole('alert'), /closed/);

      await page.reload();
      await link(page.getByRole('table'), 'Deployments').click();
      await sees(page, new RegExp(`No deployments match these filters in ${pool}-1`));
      await link(page, 'Preview pr-1').click();
      await openDialog();
      await confirm(byKeyboard, page, 'Close preview');
      await seesSoon(page, /1 of 1 free.*No open previews/s);
    });
  },
};
