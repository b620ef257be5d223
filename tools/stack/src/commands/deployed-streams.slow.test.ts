/**
 * `make metadata` after `make deploy`. The test's cluster runs no containers, so a script replaces
 * kubectl, and connects to a stand-in for DynamoDB on this machine.
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ownServer, startDynamodb, temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { repositoryDir } from '../state/folder.ts';

type Outcome = { readonly stdout: string; readonly stderr: string };

function metadataWith(portForward: string): Promise<Outcome> {
  const folder = temporaryFolder();
  onTestFinished(folder.remove);
  const script = `#!/bin/sh\ncase "$*" in\n*current-context) echo shared ;;\n${portForward}\nesac\n`;
  writeFileSync(join(folder.path, 'kubectl'), script, { mode: 0o755 });
  const env = {
    ...process.env,
    PATH: [folder.path, process.env['PATH']].join(delimiter),
    CLUSTER: 'current',
    NAMESPACE: 'test',
    // Would redirect the requests to another server.
    AWS_ENDPOINT_URL: 'http://127.0.0.1:1',
  };
  return new Promise((resolve) => {
    const place = join(repositoryDir, 'tools/stack/place.sh');
    execFile('/bin/sh', [place, 'metadata'], { env }, (_error, stdout, stderr) => {
      resolve({ stdout, stderr });
    });
  });
}

it('reads the tables in the cluster', async () => {
  const dynamodb = await ownServer(startDynamodb, {});
  onTestFinished(dynamodb.drop);
  const { port } = new URL(dynamodb.current().url);
  const { stderr, stdout } = await metadataWith(
    `*port-forward*--namespace=test*--context=shared*) echo "Forwarding from 127.0.0.1:${port} -> 1"; exec sleep 60 ;;`,
  );
  expect(stderr).toBe('');
  expect(stdout).toBe(
    'In the namespace test of shared\nNo worker has written to the metadata table yet.\n',
  );
});

it('reports that there are no streams in the cluster', async () => {
  const { stderr } = await metadataWith(`*port-forward*) echo 'services not found' >&2; exit 1 ;;`);
  expect(stderr).toContain('services not found');
  expect(stderr).toContain('Unable to connect to service/kinesis');
});
