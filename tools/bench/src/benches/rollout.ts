/**
 * One image change, from the command until the rollout has finished: the packed `windlass`, against
 * `helm upgrade --wait` and kubectl. All three change the same kind of Deployment, on simulated pods.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { locateServers, plainEnv, succeed, temporaryFolder } from '@windlass/testkit';
import { packPackages } from '@windlass/tool-release/pack-packages';
import { repository } from '../parts/image.ts';
import { startPlatform } from '../parts/platform.ts';
import { printResult } from '../parts/report.ts';
import { alternate, compare } from '../parts/rounds.ts';

/** A simulated pod's start varies by 250 ms, more than the difference between the tools. */
const rounds = 40;
const firstImage = 'shop/web:0';
/** Without a probe, Windlass would watch real pods for 5 s more than the others. */
const readinessProbe = { httpGet: { path: '/', port: 8080 } };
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
  const env = {
    ...plainEnv(),
    HOME: folder.path,
    // Users don't set it.
    NODE_COMPILE_CACHE: undefined,
    KUBECONFIG: platform.kubeconfigPath,
    WINDLASS_URL: api.url,
    WINDLASS_USER: 'bench',
  };
  const servers = locateServers();
  const kubectl = (line: string, input = '') =>
    succeed(servers.path('kubectl'), line.split(' '), { env, input });
  const chart = writeChart(folder.path);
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

/** Packs the CLI as users get it. Returns the path of the command. */
async function installCli(folder: string): Promise<string> {
  const files = await packPackages({ root: repository, version: '0.0.0', outDir: folder });
  const cli = files.filter((file) => file.includes('windlass-cli'));
  await succeed('npm', ['install', '--prefer-offline', '--prefix', folder, ...cli]);
  return join(folder, 'node_modules/.bin/windlass');
}

function writeChart(folder: string): string {
  const chart = join(folder, 'chart');
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: web\nversion: 1.0.0\n');
  writeFileSync(join(chart, 'templates/deployment.yaml'), manifest('helm', '{{ .Values.image }}'));
  return chart;
}

function manifest(name: string, image: string): string {
  const labels = { app: name };
  const pod = { containers: [{ name: 'app', image, readinessProbe }] };
  const template = { metadata: { labels }, spec: pod };
  const spec = { selector: { matchLabels: labels }, template };
  return JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec });
}
