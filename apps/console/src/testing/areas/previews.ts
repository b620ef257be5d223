import { bodyOf } from '@windlass/api-client';
import { eventually } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { byKeyboard, findDefects, sees, seesSoon } from '../browser.ts';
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

async function openPreview(pool: string): Promise<string | null> {
  const put = () => bodyOf(stack.client.PUT(route, { params: { path: { pool, name: 'pr-1' } } }));
  await eventually(async () => expect((await put()).state).toBe('open'), waitOptions);
  return (await put()).id;
}

export const previews: Area = {
  tests() {
    it("keeps a preview's pages and dialogs away from its successor", async () => {
      const pool = `${stack.cluster.namespace}-next`;
      const namespace = `${pool}-1`;
      await createPool(pool);
      const id = await openPreview(pool);
      await stack.client.PUT('/api/v1/deployments/{id}', {
        params: { path: { id: `web.${namespace}` }, query: { wait: 'rollout' } },
        body: { namespace, image: 'nginx:1.27' },
      });

      const page = await open('previews');
      const sent = new Set<string>();
      page.on('request', (request) => {
        const path = /\/api\/v1\/(\w+)/.exec(request.url())?.[1];
        if (path) sent.add(`${path} ${request.headers()['x-preview-id'] ?? 'global'}`);
      });
      const logs = page.waitForRequest(/\/logs\?follow/);
      await page.goto(`${stack.api.url}/console/deployments/web.${namespace}?tab=logs`);
      await logs;
      await page.goto(`${stack.api.url}/console/databases?namespace=${namespace}`);
      await sees(page, /No databases match/);
      await page.goto(`${stack.api.url}/console/secrets?namespace=${namespace}`);
      await byKeyboard(button(page, 'New secret'));
      const dialog = page.getByRole('dialog');
      for (const label of ['Name', 'Name of key 1', 'Value of key 1']) {
        await dialog.getByLabel(label, { exact: true }).fill('a');
      }
      await stack.client.DELETE(route, { params: { path: { pool, name: 'pr-1' } } });
      const nextId = await openPreview(pool);
      await confirm(byKeyboard, page, 'Save');
      await sees(dialog, /This preview is not open/);
      await confirm(byKeyboard, page, 'Cancel');
      await sees(page, /The preview pr-1 is closed/);
      expect(await findDefects(page)).toEqual([]);
      expect([...sent].sort()).toEqual([
        `databases ${id}`,
        `deployments ${id}`,
        'me global',
        'overview global',
        'previews global',
        `secrets ${id}`,
        `why ${id}`,
      ]);

      await button(page, 'Show the namespace').click();
      await sees(page, /No secrets in/);
      expect(sent).toContain(`secrets ${nextId}`);
    });

    it('closes a preview, but not the successor of the one in the dialog', async () => {
      const pool = `${stack.cluster.namespace}-pool`;
      const params = { path: { pool, name: 'pr-1' } };
      await createPool(pool);
      await openPreview(pool);

      const page = await open('previews', pool);
      await sees(page, /0 of 1 free.*pr-1.*Open.*Expires in [23] d/s);
      expect(await page.getByLabel('Filter by team').textContent()).not.toContain(pool);
      const openDialog = async () => {
        await byKeyboard(button(page, 'Close pr-1'));
        await page.getByLabel('Type pr-1').fill('pr-1');
      };
      await openDialog();
      await stack.client.DELETE(route, { params });
      await openPreview(pool);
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
