import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { eventually, identify } from '@windlass/testkit';
import { expect, it, onTestFinished } from 'vitest';
import { restartOnChange } from './restart-on-change.ts';

const app = `
  import { appendFileSync } from 'node:fs';
  const { version } = await import('@windlass/lib').catch(() => process.exit(7));
  if (version === 'paused') process.on('SIGTERM', () => {});
  appendFileSync(process.env.STARTS, process.pid + ' ' + version + ',');
  setInterval(() => {}, 1000);
`;

it('restarts an app when its library changes, even a broken or paused one, and leaves no process', async () => {
  const root = mkdtempSync(join(tmpdir(), 'windlass-restart-'));
  // Replaces the file, as many editors do.
  const save = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, 'draft'), text);
    renameSync(join(root, 'draft'), join(root, path));
  };
  save('app/package.json', '{ "type": "module", "dependencies": { "@windlass/lib": "*" } }');
  save('app/src/main.ts', app);
  save('lib/package.json', '{ "type": "module", "exports": "./src/deep/index.ts" }');
  save('lib/src/deep/index.ts', 'a syntax error');
  mkdirSync(join(root, 'node_modules/@windlass'), { recursive: true });
  symlinkSync(join(root, 'lib'), join(root, 'node_modules/@windlass/lib'));
  const readStarts = () => readFileSync(join(root, 'starts'), 'utf8');

  const reports: string[] = [];
  const stop = new AbortController();
  const finished = restartOnChange({
    mainFile: join(root, 'app/src/main.ts'),
    nodeOptions: [],
    env: { STARTS: join(root, 'starts') },
    report: (message) => reports.push(message),
    signal: stop.signal,
  });
  onTestFinished(async () => {
    stop.abort();
    await finished;
    rmSync(root, { recursive: true });
  });

  await eventually(() => reports.some((each) => each.includes('exited with 7')));
  for (const version of ['repaired', 'paused', 'last']) {
    save('lib/src/deep/index.ts', `export const version = '${version}';`);
    await eventually(() => readStarts().includes(version));
  }
  stop.abort();
  await finished;
  const pids = readStarts().match(/\d+/g);
  expect(pids?.filter((pid) => identify(Number(pid)) !== null)).toEqual([]);
});
