import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { runTool } from '../run-tool.ts';
import { packLockProto } from './pack-lock-proto.ts';

const root = resolve(import.meta.dirname, '../../../..');

// The tests of lock-client run the examples.
it('packs lock.proto, and an archive with every file that the examples need', async () => {
  const { path, remove } = temporaryFolder();
  onTestFinished(remove);
  const name = 'windlass-lock-examples-9.8.7';
  const [proto, archive] = [join(path, 'lock.proto'), join(path, `${name}.tar.gz`)];
  expect(await packLockProto({ root, version: '9.8.7', outDir: path })).toEqual([proto, archive]);
  expect(readFileSync(proto, 'utf8')).toContain('service LockService');
  const entries = (await runTool(root, 'tar', ['-tzf', archive])).trim().split('\n');
  expect(entries.filter((entry) => !entry.endsWith('/')).toSorted()).toEqual(
    [
      'LICENSE',
      'README.md',
      'go/connection.go',
      'go/gen/lockv1/lock.pb.go',
      'go/gen/lockv1/lock_grpc.pb.go',
      'go/go.mod',
      'go/go.sum',
      'go/lock.go',
      'go/main.go',
      'java/pom.xml',
      'java/src/main/java/com/example/locks/Connection.java',
      'java/src/main/java/com/example/locks/HeldLock.java',
      'java/src/main/java/com/example/locks/LockClient.java',
      'java/src/main/java/com/example/locks/LockLostException.java',
      'java/src/main/java/com/example/locks/Main.java',
      'java/src/main/java/com/example/locks/Session.java',
      'java/src/main/java/com/example/locks/TokenFileCredentials.java',
      'proto/windlass/lock/v1/lock.proto',
      'python/locks.py',
      'python/requirements.txt',
    ].map((file) => `${name}/${file}`),
  );
});
