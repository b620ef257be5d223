/** Tests the configuration files that the drivers generate against real database servers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { defaultSpec, type Engine, getDriver } from '@windlass/database-model';
import {
  eventually,
  findRedis,
  isMissing,
  locateServers,
  plainEnv,
  startProcess,
  succeed,
  temporaryFolder,
} from '@windlass/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

const awkward = [
  '',
  ' two  words ',
  "it's",
  'a"b',
  'C:\\new\\table',
  'ends with \\',
  "\\' # = ;",
  '#first',
  'größer €',
];

function writeConfig(engine: Engine, config: Readonly<Record<string, string>>) {
  const identity = { name: 'a', resourceName: 'a', namespace: 'a', userId: 'a', userLabel: 'a' };
  const resource = getDriver(engine, 'kubedb').toResource(identity, { ...defaultSpec, config });
  const { inline } = JSON.parse(JSON.stringify(resource)).spec.configuration;
  const { path: folder, remove } = temporaryFolder();
  onTestFinished(remove);
  const file = join(folder, 'server.conf');
  writeFileSync(file, Object.values(inline).join(''));
  return { folder, file };
}

it.each(awkward)('PostgreSQL reads the value %j', async (value) => {
  const { folder, file } = writeConfig('postgres', { log_line_prefix: value });
  const args = ['-C', 'log_line_prefix', '-D', folder, `--config-file=${file}`];
  expect(await succeed(locateServers().path('postgres'), args)).toBe(`${value}\n`);
});

describe.skipIf(isMissing('redis-server'))('Redis', () => {
  async function readBack(config: Readonly<Record<string, string>>): Promise<unknown> {
    const { folder, file } = writeConfig('redis', config);
    const socket = join(folder, 'socket');
    const program = required(findRedis(), 'Redis');
    const server = await startProcess({
      name: 'redis',
      command: program,
      args: [file, '--port', '0', '--unixsocket', socket],
      workDir: folder,
      env: plainEnv(),
      logFile: join(folder, 'log'),
      pidFile: join(folder, 'pid'),
      stopSignal: 'SIGTERM',
      stopDeadlineMs: 5_000,
    });
    onTestFinished(async () => void (await server.stop()));
    const args = ['-s', socket, '--json', 'config', 'get', ...Object.keys(config)];
    return JSON.parse(await eventually(() => succeed(join(program, '../redis-cli'), args)));
  }

  it.each(awkward)('reads the value %j', async (value) => {
    expect(await readBack({ 'syslog-ident': value })).toEqual({ 'syslog-ident': value });
  });

  it.each(['', '900 1 300 10'])('reads the list %j, and no keyspace events', async (save) => {
    const config = { save, 'notify-keyspace-events': '', 'oom-score-adj-values': '1 2 3' };
    expect(await readBack(config)).toEqual(config);
  });

  it('reads values that have their own quotes, which earlier versions needed', async () => {
    const config = { save: '""', 'syslog-ident': '"a \\"b\\""', masteruser: "'c d'" };
    expect(await readBack(config)).toEqual({
      save: '',
      'syslog-ident': 'a "b"',
      masteruser: 'c d',
    });
  });
});
