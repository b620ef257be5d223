import { bodyOf, createApiClient } from '@windlass/api-client';
import { describe, expect, it } from 'vitest';
import { sees, seesSoon } from '../browser.ts';
import { type Area, button, confirm, inputs, link, open, pollOptions, stack } from '../context.ts';
import { crash, crashing, fetchState, untilState } from '../failures.ts';

/** Its identifier has its namespace, as if another namespace had one of the same name. */
const getQualifiedName = () => `catalog.${stack.cluster.namespace}`;

async function createCatalog(): Promise<void> {
  await stack.client.putDeployment(getQualifiedName(), {
    image: 'shop/catalog:1.0',
    env: [
      { name: 'MODE', value: 'fast' },
      { name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
    ],
    service: { ports: [{ port: 80 }] },
    jobs: [{ name: 'reindex', schedule: '0 3 1 * *', command: ['reindex'] }],
  });
  await untilState(stack, getQualifiedName(), 'healthy');
}

const ada = 'system:serviceaccount:windlass:ada';

/** It has a database, and crashes from its first revision on. */
async function createWiki(): Promise<void> {
  const client = createApiClient({ baseUrl: stack.api.url, userId: ada });
  const { operations } = await client.putDatabase('articles', {
    engine: 'postgres',
    backupSchedule: null,
  });
  for (const { id } of operations) await client.waitForOperation(id);
  await client.putDeployment('wiki', {
    image: 'shop/wiki:1.0',
    env: [{ name: 'PGHOST', database: { name: 'articles', key: 'host' } }],
    ...crashing,
  });
  await untilState(stack, 'wiki', 'degraded');
}

export const deployments: Area = {
  prepare: () =>
    Promise.all([
      createCatalog(),
      createWiki(),
      ...inputs.map(({ input }) => crash(stack, `checkout-${input}`)),
    ]),
  tests() {
    describe.each(inputs)('by $input', ({ input, press, viewport }) => {
      it('leads from a crash to its log and to a healthy rollback', async () => {
        const name = `checkout-${input}`;
        const page = await open('deployments', 'admin', viewport);
        await press(link(page, name));
        await sees(page.getByRole('region', { name: 'Issue' }), /New pods crash on startup/);
        await sees(page.getByRole('region', { name: 'Issue' }), /Last log line\s+KWOK/);
        await seesSoon(
          page.getByRole('table', { name: 'Pods by revision' }),
          /2 \(new\).*1 crashing.*1\.9\.2.*1 ready/s,
        );
        await sees(page.getByRole('table', { name: 'Revisions' }), /Degraded.*1\.9\.2 → 1\.9\.3/s);
        await press(button(page, 'List pods'));
        await press(page.getByRole('table', { name: 'Pods' }).getByRole('link').first());
        // The simulated cluster returns a fixed line.
        await sees(page.getByRole('tabpanel', { name: 'Logs' }), /KWOK/);
        await press(button(page, 'Roll back to revision 1'));
        await sees(page.getByRole('dialog'), /1\.9\.3 → \S+1\.9\.2.*would accept/s);
        await confirm(press, page, 'Roll back to revision 1');
        await expect.poll(() => fetchState(stack, name), pollOptions).toBe('healthy');
        // Closing the log once broke the page.
        await page.getByRole('tab', { name: 'Summary' }).click();
        await seesSoon(page.getByRole('table', { name: 'Revisions' }), /Healthy.*[Rr]olled back/s);
        await link(page, 'View last lines').click();
        await sees(page.getByRole('tabpanel', { name: 'Logs' }), /lines of revision 2.*KWOK/s);
        await page.getByRole('tab', { name: 'Summary' }).click();
        await button(page, 'Roll back to revision 2').click();
        await sees(page.getByRole('dialog'), /Revision 2 (?:never became healthy|crashed)/);
      });
    });

    it('lists a deployment with its database, and folds the details of its issue', async () => {
      const page = await open('deployments?search=wiki', 'admin', { width: 1_200, height: 800 });
      await sees(page.getByRole('list', { name: 'Databases of wiki' }), /articles\s+PostgreSQL/);
      await sees(page.getByTitle(ada), /^ada$/);
      await link(page, 'wiki').click();
      const issue = page.getByRole('region', { name: 'Issue' });
      await sees(issue, /revision 1 by ada,/);
      expect(await issue.innerText()).not.toContain('No earlier revision');
      await button(issue, /more detail/).click();
      await sees(issue, /No earlier revision/);
    });

    it('shows the settings of a deployment with a qualified name, and pauses it', async () => {
      const { namespace } = stack.cluster;
      const page = await open('deployments?search=catalog');
      await link(page, 'catalog').click();
      await sees(page, new RegExp(`catalog\\.${namespace}\\.svc:80.*Job reindex\\s+next in`, 's'));
      for (const [name, text] of [
        ['Graphs', /To get graphs, .* PROMETHEUS_URL/],
        ['Environment', /MODE\s+fast.*NODE\s+Pod spec\.nodeName/s],
        ['Jobs', /reindex\s+Monthly on day 1 at 03:00 UTC.*No recent runs/s],
        ['YAML', /deployment: catalog\s+namespace: .*image: shop\/catalog:1\.0/s],
      ] as const) {
        await page.getByRole('tab', { name }).click();
        await sees(page.getByRole('tabpanel', { name }), text);
      }
      await button(page, 'More actions').click();
      await page.getByRole('menuitem', { name: 'Pause' }).click();
      await sees(
        page.getByRole('dialog'),
        new RegExp(`would accept.*windlass pause catalog -n ${namespace}`, 's'),
      );
      await button(page.getByRole('dialog'), 'Pause').click();
      const params = { path: { id: getQualifiedName() } };
      const read = () => bodyOf(stack.client.GET('/api/v1/deployments/{id}', { params }));
      await expect.poll(read, pollOptions).toMatchObject({ paused: true });
    });
  },
};
