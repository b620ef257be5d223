/** Results in Nx's cache are only valid if Nx knows all files that the task reads. */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const root = resolve(import.meta.dirname, '../../..');

it('a task only runs again after a change of its inputs', {
  timeout: 200_000,
}, () => {
  const folder = copyProjects();
  const before = hashes(folder);
  writeText(folder, 'libs/shared/postgres/prisma/migrations/20300101_new/migration.sql');
  const withMigration = hashes(folder);
  expect(withMigration['deploy:bundle']).not.toBe(before['deploy:bundle']);
  expect(withMigration['raft:test']).toBe(before['raft:test']);
  writeText(folder, 'libs/locks/raft/src/new.ts');
  const withModule = hashes(folder);
  expect(withModule['deploy:bundle']).toBe(withMigration['deploy:bundle']);
  expect(withModule['raft:test']).not.toBe(withMigration['raft:test']);
});

/** A copy of the projects as Nx sees them, with tasks that do nothing. */
function copyProjects(): string {
  const folder = mkdtempSync(join(tmpdir(), 'windlass-nx-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  for (const file of ['nx.json', 'package-lock.json', 'package.json']) {
    cpSync(join(root, file), join(folder, file));
  }
  const noTask = { executor: 'nx:noop' };
  const pattern = '{apps,deploy,libs,proto,tools}/**/package.json';
  for (const file of globSync(pattern, { cwd: root, exclude: ['**/node_modules'] })) {
    const manifest = JSON.parse(readFileSync(join(root, file), 'utf8'));
    const nx = { ...manifest.nx, targets: { bundle: noTask, test: noTask } };
    writeText(folder, file, JSON.stringify({ ...manifest, scripts: {}, nx }));
  }
  return folder;
}

/** The hashes of deploy:bundle and raft:test. */
function hashes(folder: string): Readonly<Record<string, string>> {
  const args = ['run-many', '-t', 'bundle', 'test', '-p', 'deploy', 'raft'];
  const env = Object.entries(process.env).filter(([name]) => !name.startsWith('NX_'));
  const { status, stdout, stderr } = spawnSync(join(root, 'node_modules/.bin/nx'), args, {
    cwd: folder,
    encoding: 'utf8',
    env: { ...Object.fromEntries(env), NX_SOCKET_DIR: join(folder, '.nx') },
  });
  expect(status, `${stdout}${stderr}`).toBe(0);
  const record = JSON.parse(readFileSync(join(folder, '.nx/cache/run.json'), 'utf8'));
  const tasks: readonly { readonly taskId: string; readonly hash: string }[] = record.tasks;
  return Object.fromEntries(tasks.map(({ taskId, hash }) => [taskId, hash]));
}

function writeText(folder: string, path: string, text = 'new'): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}
