/** Writes the pod schema of deployment-model, from the API server that go.mod pins. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { locateServers, startKubernetes, succeed, temporaryFolder } from '@windlass/testkit';
import { ensureParts } from './ensure.ts';
import { formatPodSchema } from './pod-schema.ts';

const file = '../../../libs/deployments/deployment-model/src/pod/gen/schema.ts';

// The version from conda-forge can be older.
process.env['WINDLASS_INFRA'] = 'built';
await ensureParts(['kubernetes', 'kwok'], { output: process.stderr });
const { path } = temporaryFolder();
const options = { dataDir: path, logFile: join(path, 'log'), port: 0, durable: false };
const cluster = await startKubernetes(options);
try {
  const get = async (url: string) => {
    const args = ['--kubeconfig', cluster.kubeconfigPath, 'get', '--raw', url];
    return JSON.parse(await succeed(locateServers().path('kubectl'), args));
  };
  const { components } = await get('/openapi/v3/apis/apps/v1');
  const { gitVersion } = await get('/version');
  await writeFile(new URL(file, import.meta.url), formatPodSchema(components.schemas, gitVersion));
} finally {
  await cluster.stop();
}
