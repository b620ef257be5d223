/** Windlass is restarted while it serves requests. */
import { eventually } from '@windlass/testkit';
import { beforeAll, expect, it } from 'vitest';
import { type ClientPod, createClientPod } from './client-pod.ts';
import type { ApiLoad } from './clients/api-load.ts';
import { helm, kubectl, podTimeout } from './cluster.ts';
import { installSinglePod, installTables } from './install.ts';
import { images } from './settings.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

const host = 'windlass.windlass.svc';
let client: ClientPod;
let windlass: Windlass;

beforeAll(async () => {
  [client] = await Promise.all([createClientPod('load'), installTables()]);
  await installSinglePod(
    `--set=settings.TRUSTED_PROXIES=127.0.0.1/32\\,${client.ip}/32`,
    '--set=settings.ACCEPTED_RISKS=trusted-addresses',
    `--set=settings.ALLOWED_HOSTS=localhost\\,${host}`,
  );
  windlass = await connectWindlass();
});

it('passes helm test, and reports no problems', async () => {
  await helm('test', 'windlass', '-n', 'windlass');
  expect(await eventually(() => windlass.succeed('status'))).toContain('No issues found');
});

it("fails no request during a rolling restart, and restarts no user's pod", async () => {
  await windlass.succeed('deploy', 'web', '--image', images.nginx, '--create');
  const userPods = () => kubectl('-n', 'default', 'get', 'pods', '--output=name');
  const before = await userPods();
  const old = await kubectl(
    '-n',
    'windlass',
    'get',
    'pods',
    '--field-selector=status.phase=Running',
    '--output=name',
  );

  const load = await client.start<ApiLoad>('api-load', `http://${host}`, images.nginx);
  await kubectl('-n', 'windlass', 'rollout', 'restart', 'deployment/windlass');
  await kubectl('-n', 'windlass', 'rollout', 'status', 'deployment/windlass', podTimeout);
  await kubectl('-n', 'windlass', 'wait', '--for=delete', ...old.trim().split('\n'), podTimeout);
  const { reads, changes, failures, slowestMs } = await load.finish();
  console.log(
    `${reads} reads, ${changes} changes, ${failures.length} failed, slowest ${slowestMs} ms`,
  );

  expect(failures).toEqual([]);
  const grace = '--output=jsonpath={.spec.template.spec.terminationGracePeriodSeconds}';
  await eventually(async () => {
    expect(await kubectl('-n', 'default', 'get', 'deployment/load', grace)).toBe(String(changes));
  });
  expect(await userPods()).toBe(before);
});
