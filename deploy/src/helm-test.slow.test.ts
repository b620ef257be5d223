/** Checks the pods of `helm test`, which call the `/ready` of a release. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { run } from '@windlass/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { chartNames, render } from './testing/charts.ts';
import { only } from './testing/manifest.ts';

const charts = chartNames.filter((chart) => chart !== 'migrations');

describe('`helm test`', () => {
  it.each(charts)('can reach %s through its network policy', async (chart) => {
    const from = `networkPolicy.${chart === 'lockmgr' ? 'actuatorFrom' : 'ingressFrom'}`;
    const set = ['networkPolicy.enabled=true', `${from}[0].podSelector.matchLabels.app=proxy`];
    const manifests = await render(chart, { set });
    const { podSelector, ingress } = only(manifests, 'NetworkPolicy').spec ?? {};
    const { labels } = only(manifests, 'Pod').metadata;
    // The policy would also apply to the test, and block its request.
    expect(labels).not.toMatchObject(podSelector?.matchLabels ?? {});
    const allowed = ingress?.at(-1)?.from?.[0]?.podSelector?.matchLabels;
    expect(labels).toMatchObject(allowed ?? { none: '' });
  });

  it.each([
    ['api', ':80/ready'],
    ['worker', ':9000/ready'],
  ] as const)(
    'calls the port of the Service of %s, or of the pod if it is headless',
    async (chart, end) => {
      const { spec } = only(await render(chart, { set: ['http.port=9000'] }), 'Pod');
      expect(spec?.containers?.[0]?.args?.at(-1)).toContain(end);
    },
  );

  it('waits for a release that is not ready yet', async () => {
    const statuses = [503, 200];
    const server = createServer((_request, response) => {
      response.writeHead(statuses.shift() ?? 500).end('{}');
    });
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/ready`;

    const { spec } = only(await render('lockmgr'), 'Pod');
    const [script = ''] = spec?.containers?.[0]?.args ?? [];
    const { stdout } = await run(process.execPath, ['--eval', script, url]);
    expect(stdout).toBe('503 {}\n200 {}\n');
  });

  it.each(charts)(
    'has resources in %s, because a ResourceQuota rejects pods without them',
    async (chart) => {
      const { spec } = only(await render(chart), 'Pod');
      const both = { cpu: expect.any(String), memory: expect.any(String) };
      expect(spec?.containers).toMatchObject([{ resources: { requests: both, limits: both } }]);
    },
  );
});
