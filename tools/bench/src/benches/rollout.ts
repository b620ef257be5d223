/**
 * One image change, from the command until the rollout has finished: the packed `windlass`, against
 * `helm upgrade --wait` and kubectl. All three change the same kind of Deployment, on simulated pods.
 */

import { locateServers, succeed, temporaryFolder } from '@windlass/testkit';
import { buildDeployment, readinessProbe, writeChart } from '../parts/helm-chart.ts';
import { buildUserEnv, installCli } from '../parts/installed-cli.ts';
import { startPlatform } from '../parts/platform.ts';
import { printResult } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';

/** A simulated pod's start varies by 250 ms, more than the difference between the tools. */
const rounds = 40;
const firstImage = 'shop/web:0';
const rolloutState =
  '{..containers[0].image},{.status.replicas},{.status.updatedReplicas},{.status.availableReplicas}';

export async function benchRollout(): Promise<void> {
  const folder = temporaryFolder();
  using _cleanup = { [Symbol.dispose]: folder.remove };
  const windlass = await installCli(folder.path);
  await using platform = await startPlatform();
  const api = await platform.startApp('api');
  await platform.startApp('worker');
  await platform.startApp('watcher');
  const env = buildUserEnv(folder.path, platform.kubeconfigPath, api.url);
  const servers = locateServers();
  const kubectl = (line: string, input = '') =>
    succeed(servers.path('kubectl'), line.split(' '), { env, input });
  const chart = writeChart(folder.path, [manifest('helm', '{{ .Values.image }}')]);
  const helm = (verb: string, image: string) =>
    succeed(servers.path('helm'), [verb, 'helm', chart, `--set=image=${image}`, '--wait'], {
      env,
    });
  const change = {
    windlass: (image: string) =>
      succeed(windlass, ['deploy', 'windlass', '--image', image], { env }),
    helm: (image: string) => helm('upgrade', image),
    kubectl: async (image: string) => {
      await kubectl(`set image deployment/kubectl app=${image}`);
      await kubectl('rollout status deployment/kubectl');
    },
  };

  const spec = { deployment: 'windlass', image: firstImage, readinessProbe };
  await succeed(windlass, ['apply', '-f', '-'], { env, input: JSON.stringify(spec) });
  await helm('install', firstImage);
  await kubectl('apply -f -', manifest('kubectl', firstImage));
  await kubectl('rollout status deployment/kubectl');

  const side = (name: keyof typeof change) => async (round: number) => {
    const image = `shop/web:${round + 1}`;
    const startMs = performance.now();
    await change[name](image);
    const value = performance.now() - startMs;
    const found = await kubectl(`get deployment ${name} -o jsonpath=${rolloutState}`);
    if (found !== `${image},1,1,1`) throw new Error(`${name} finished too early: ${found}`);
    return { operations: 1, value };
  };
  const sides = { helm: side('helm'), ours: side('windlass'), kubectl: side('kubectl') };
  const times = await alternate(sides, { warmUps: 2, rounds });
  printResult(compare('rollout.kubectl', times.ours, times.kubectl));
  printResult(compare('rollout', times.ours, times.helm));
}

function manifest(name: string, image: string): string {
  const pod = { containers: [{ name: 'app', image, readinessProbe }] };
  return JSON.stringify(buildDeployment(name, pod));
}
