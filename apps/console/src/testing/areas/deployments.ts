import { bodyOf } from '@windlass/api-client';
import { describe, expect, it } from 'vitest';
import { sees, seesSoon } from '../browser.ts';
import { type Area, button, confirm, inputs, link, open, pollOptions, stack } from '../context.ts';
import { crash, fetchState, untilState } from '../failures.ts';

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

export const deployments: Area = {
  prepare: () =>
    Promise.all([createCatalog(), ...inputs.map(({ input }) => crash(stack, `checkout-${input}`))]),
  tests() {
    describe.each(inputs)('by $input', ({ input, press, viewport }) => {
      it('leads from a crash to its log and to a healthy rollback', async () => {
        const name = `checkout-${input}`;
        const page = await open('deployments', 'admin', viewport);
        await press(link(page, name));
        await sees(page.getByRole('region', { name: 'Issue' }), /New pods crash on startup/);
        await seesSoon(
          page.getByRole('table', { name: 'Pods by revision' }),
          /2 \(new\).*1 crashing.*1\.9\.2.*1 ready/s,
        );
        await sees(page.getByRole('table', { name: 'Revisions' }), /Degraded.*1\.9\.2 → 1\.9\.3/s);
        await press(button(page, 'List pods'));
        await press(page.getByRole('table', { name: 'Pods' }).getByRole('link').first());
        // The simulated cluster returns a fixed line.
        await sees(page.getByRole('main'), /KWOK/);
        await press(button(page, 'Roll back to revision 1'));
        await sees(page.getByRole('dialog'), /1\.9\.3 → \S+1\.9\.2.*would accept/s);
        await confirm(press, page, 'Roll back to revision 1');
        await expect.poll(() => fetchState(stack, name), pollOptions).toBe('healthy');
        // Closing the log once broke the page.
        await page.getByRole('tab', { name: 'Summary' }).click();
        await seesSoon(page.getByRole('table', { name: 'Revisions' }), /Healthy.*[Rr]olled back/s);
        await button(page, 'Roll back to revision 2').click();
        await sees(page.getByRole('dialog'), /Revision 2 (?:never became healthy|crashed)/);
      });
    });

    it('shows the settings of a deployment with a qualified name, and pauses it', async () => {
      const { namespace } = stack.cluster;
      const page = await open('deployments?search=catalog');
      await link(page, 'catalog').click();
      await sees(page, new RegExp(`catalog\\.${namespace}\\.svc:80.*Job reindex\\s+next in`, 's'));
      for (const [name, text] of [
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
