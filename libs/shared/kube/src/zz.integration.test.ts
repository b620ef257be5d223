import { execFile } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { testKubernetes } from '@windlass/testkit';
import { it } from 'vitest';

it('bench', { timeout: 200000 }, async () => {
  const c = await testKubernetes();
  for (const v of ['old', 'new'])
    appendFileSync(
      '/tmp/kube-bench.txt',
      (
        await promisify(execFile)(process.execPath, [
          '--expose-gc',
          `/tmp/kube-out-${v}/${v}.js`,
          c.kubeconfigPath,
          c.namespace,
        ])
      ).stdout,
    );
  await c.drop();
});
