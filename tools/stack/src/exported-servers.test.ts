import { plainEnv, succeed } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { listExportedServers } from './exported-servers.ts';

/** What a recipe of the real make would ignore. */
async function listIgnored(exported: Record<string, string>, ...args: readonly string[]) {
  const input = `all:\n\t@'${process.execPath}' -p 'JSON.stringify(process.env)'\n`;
  const env = { ...plainEnv(), ...exported };
  return listExportedServers(JSON.parse(await succeed('make', ['-sf-', ...args], { env, input })));
}

const servers = {
  AWS_ENDPOINT_URL_KINESIS: 'https://kinesis.example.com',
  DATABASE_URL: 'postgres://db.example.com/shop',
  DATABASE_URL_FILE: 'url.txt',
  KUBECONFIG: 'production.yaml',
  KUBERNETES_PORT: 'tcp://10.96.0.1:443',
  LOCKMGR_ADDRESS: 'locks.example.com:9090',
  NATS_URL: 'nats://nats.example.com',
  OTEL_EXPORTER_OTLP_ENDPOINT: 'https://traces.example.com',
  STREAMS: 'aws',
};

it('ignores every server that the shell exports, but no other setting', async () => {
  expect(await listIgnored({ ...servers, API_PORT: '9000' })).toEqual(Object.keys(servers));
  expect(await listIgnored({ STREAMS: 'off', KUBECONFIG: '' })).toEqual([]);
});

it("keeps the servers on make's command line", async () => {
  const { KUBECONFIG, NATS_URL } = servers;
  const args = ['KUBECONFIG=my cluster', 'DATABASE_URL:=postgres://db/a?b=c', 'ARGS=x NATS_URL=y'];
  expect(await listIgnored({ KUBECONFIG, NATS_URL }, ...args)).toEqual(['NATS_URL']);
});
