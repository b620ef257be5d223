import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadSettings } from '@windlass/config';
import { expect, it, onTestFinished } from 'vitest';
import { stackSettings } from '../settings.ts';
import { stackFolder } from '../state/folder.ts';
import { bringUp } from './run.ts';

it('rejects a missing KUBECONFIG file before it compiles anything', async () => {
  const repository = mkdtempSync(join(tmpdir(), 'stack-run-'));
  onTestFinished(() => rmSync(repository, { recursive: true }));
  const KUBECONFIG = `${repository}/a:${repository}/b`;
  const settings = loadSettings(stackSettings, { argv: [], env: { KUBECONFIG } });
  await expect(bringUp(stackFolder('test', repository), settings, 'everything')).rejects.toThrow(
    `KUBECONFIG=${KUBECONFIG}: no such file. To use a local cluster`,
  );
});
