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
import { slowSuites } from './slow-suites.ts';

const root = resolve(import.meta.dirname, '../../..');

const suiteTargets = slowSuites.map((suite) => `slow-${suite}`);

/** A new file, and the tasks that must run again because of it. All others come from the cache. */
const changes: readonly (readonly [string, readonly string[]])[] = [
  [
    'libs/streams/kinesis-consumer/src/new.ts',
    ['windlass:slow-platform', 'windlass:slow-streams', 'windlass:slow-tools'],
  ],
  [
    // Tests of the control plane start lock nodes, although no app of it imports Raft.
    'libs/locks/raft/src/new.ts',
    [
      'raft:test',
      'windlass:slow-control-plane',
      'windlass:slow-locks',
      'windlass:slow-platform',
      'windlass:slow-tools',
    ],
  ],
  [
    'libs/shared/postgres/prisma/migrations/20300101_new/migration.sql',
    [
      'deploy:bundle',
      'windlass:pgbouncer',
      'windlass:slow-control-plane',
      'windlass:slow-platform',
      'windlass:slow-tools',
    ],
  ],
  [
    'libs/locks/wal/src/new.slow.test.ts',
    ['windlass:slow-locks', 'windlass:slow-platform', 'windlass:slow-tools'],
  ],
];

it('a task only runs again after a change of its inputs', () => {
  const folder = copyProjects();
  let before = readHashes(folder);
  for (const [file, expected] of changes) {
    writeText(folder, file);
    const after = readHashes(folder);
    const repeated = Object.keys(after).filter((task) => after[task] !== before[task]);
    expect(repeated.toSorted(), `after a change of ${file}`).toEqual(expected);
    before = after;
  }
});

/**
 * A copy of the projects as Nx sees them. Their tasks have the real inputs, but do nothing. The
 * target `watched` runs the tasks that the test is about.
 */
function copyProjects(): string {
  const folder = mkdtempSync(join(tmpdir(), 'windlass-nx-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  for (const file of ['nx.json', 'package-lock.json']) cpSync(join(root, file), join(folder, file));

  const noTask = { executor: 'nx:noop' };
  const pattern = '{apps,deploy,libs,proto,tools}/**/package.json';
  for (const file of globSync(pattern, { cwd: root, exclude: ['**/node_modules'] })) {
    const manifest = JSON.parse(readFileSync(join(root, file), 'utf8'));
    const nx = { ...manifest.nx, targets: { bundle: noTask, test: noTask } };
    writeText(folder, file, JSON.stringify({ ...manifest, scripts: {}, nx }));
  }

  const workspace = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const rootTargets = [...suiteTargets, 'pgbouncer'];
  const emptied = rootTargets.map((name) => [
    name,
    { ...noTask, inputs: workspace.nx.targets[name].inputs },
  ]);
  const watched = { ...noTask, dependsOn: [...rootTargets, 'deploy:bundle', 'raft:test'] };
  const nx = { ...workspace.nx, targets: { ...Object.fromEntries(emptied), watched } };
  writeText(folder, 'package.json', JSON.stringify({ ...workspace, nx }));
  writeText(folder, '.gitignore', '.nx\nnode_modules\n');
  return folder;
}

/** The hashes of the watched tasks, by the ID of the task. */
function readHashes(folder: string): Readonly<Record<string, string>> {
  const env = Object.entries(process.env).filter(([name]) => !name.startsWith('NX_'));
  const nx = join(root, 'node_modules/.bin/nx');
  const { status, stdout, stderr } = spawnSync(nx, ['run', 'windlass:watched'], {
    cwd: folder,
    encoding: 'utf8',
    env: {
      ...Object.fromEntries(env),
      NX_SOCKET_DIR: join(folder, '.nx'),
      NX_ISOLATE_PLUGINS: 'false',
    },
  });
  expect(status, `${stdout}${stderr}`).toBe(0);
  const record = JSON.parse(readFileSync(join(folder, '.nx/cache/run.json'), 'utf8'));
  const tasks: readonly { readonly taskId: string; readonly hash: string }[] = record.tasks;
  const watched = tasks.filter(({ taskId }) => taskId !== 'windlass:watched');
  return Object.fromEntries(watched.map(({ taskId, hash }) => [taskId, hash]));
}

function writeText(folder: string, path: string, text = 'new'): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}
