import { execFile } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { defineSettings } from './definition.ts';
import {
  httpSettings,
  kubeSettings,
  lifecycleSettings,
  natsSettings,
  postgresSettings,
  telemetrySettings,
} from './groups.ts';
import { resolveSettings } from './load.ts';
import { parseSettings } from './parse.ts';

const definition = defineSettings('demo', 'Shows settings.', {
  ...httpSettings({ port: 8000 }),
  ...postgresSettings,
  ...natsSettings,
  ...kubeSettings,
  ...telemetrySettings,
  ...lifecycleSettings,
});
const env = { DATABASE_URL: 'postgres://user:hunter2@db/windlass', NATS_TOKEN: 'hunter3' };

describe('resolveSettings', () => {
  it('returns the settings if there are no problems', () => {
    const settled = resolveSettings(definition, { argv: [], env });
    expect(settled).toMatchObject({
      ok: true,
      value: { httpPort: 8000, natsToken: 'hunter3', shutdownGraceMs: 20_000 },
    });
  });

  it.each(['--help', '-h'])(
    '%s prints every setting and exits with 0, even if there are problems',
    (flag) => {
      const settled = resolveSettings(definition, {
        argv: ['--foo', flag],
        env: { HTTP_PORT: 'x' },
      });
      if (settled.ok) throw new Error('expected the help');
      expect(settled.error).toMatchObject({ exitCode: 0, stream: 'stdout' });
      for (const { env: name } of Object.values(definition.settings)) {
        expect(settled.error.text).toContain(`  ${name}  (`);
      }
      const widest = Math.max(...settled.error.text.split('\n').map((line) => line.length));
      expect(widest).toBeLessThanOrEqual(100);
    },
  );

  it('rejects unknown arguments together with all other problems', () => {
    const argv = ['--token=hunter4', 'start'];
    const settled = resolveSettings(definition, { argv, env: { LOG_LEVEL: 'loud' } });
    if (settled.ok) throw new Error('expected problems');
    expect(settled.error).toMatchObject({ exitCode: 1, stream: 'stderr' });
    expect(settled.error.text).toMatch(/^demo can't start: 4 problems with its settings\n/);
    expect(settled.error.text).toContain('  --token=… is not a valid argument: see --help');
    expect(settled.error.text).toContain('  start is not a valid argument');
    expect(settled.error.text).toContain('  LOG_LEVEL must be one of debug, info, warn, error');
    expect(settled.error.text).not.toContain('hunter4');
  });

  it('never shows a secret, even if it is invalid', () => {
    const bad = {
      DATABASE_URL: 'mysql://u:hunter2@db',
      NATS_URL: 'x://u:hunter2@n',
      NATS_TOKEN: '',
    };
    for (const flag of [[], ['--help']]) {
      const settled = resolveSettings(definition, { argv: flag, env: { ...bad, HTTP_PORT: 'x' } });
      expect(JSON.stringify(settled)).not.toContain('hunter');
    }
  });
});

describe('loadSettings', () => {
  const script = `
    import { defineSettings, loadSettings, setting } from ${JSON.stringify(new URL('index.ts', import.meta.url).href)};
    const definition = defineSettings('demo', 'Shows settings.', {
      port: setting.integer({ env: 'PORT', min: 1, description: 'Port.' }),
    });
    const settings = loadSettings(definition, { argv: process.argv.slice(1), env: process.env });
    console.log(JSON.stringify(settings));
  `;
  const run = (argv: readonly string[], port: string) =>
    new Promise<readonly [number, string, string]>((resolve) => {
      const parameters = ['--input-type=module', '-e', script, '--', ...argv];
      const child = execFile(
        process.execPath,
        parameters,
        { env: { PORT: port }, timeout: 90_000 },
        (_error, stdout, stderr) => resolve([child.exitCode ?? -1, stdout, stderr]),
      );
    });

  it('exits with 0 for help and 1 for problems, otherwise continues', {
    timeout: 100_000,
  }, async () => {
    const [good, help, bad] = await Promise.all([run([], '7'), run(['--help'], ''), run([], '0')]);
    expect(good).toEqual([0, '{"port":7}\n', '']);
    expect(help[0]).toBe(0);
    expect(help[1]).toContain('  PORT  (whole number of at least 1; required)\n      Port.');
    expect(bad.slice(0, 2)).toEqual([1, '']);
    expect(bad[2]).toContain('PORT must be a whole number of at least 1, not "0"');
  });
});

describe('the shared groups', () => {
  it('have defaults for everything except DATABASE_URL', () => {
    const outcome = parseSettings(definition, {});
    expect(outcome).toMatchObject({ ok: false, error: [{ env: 'DATABASE_URL' }] });
  });

  it('listen on this machine only, by default', () => {
    expect(definition.settings.httpHost.defaultText).toBe('127.0.0.1');
  });
});
