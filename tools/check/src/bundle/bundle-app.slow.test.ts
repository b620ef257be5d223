import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { bundleApp } from './bundle-app.ts';
import { packCli } from './pack-cli.ts';
import { smokeTestBundle } from './smoke-test.ts';

const modules = resolve(import.meta.dirname, '../../../../node_modules');

describe('a bundle', { timeout: 200_000 }, () => {
  it('runs from an empty folder, and has the files and licences of the packages in it', async () => {
    const folder = makeApp(`
      import fastify from 'fastify';
      import swaggerUi from '@fastify/swagger-ui';
      import swagger from '@fastify/swagger';
      const server = fastify();
      await server.register(swagger);
      await server.register(swaggerUi, { routePrefix: '/swagger' });
      const { statusCode } = await server.inject({ url: '/swagger/static/swagger-ui.css' });
      console.log(statusCode, process.argv[2], 'Settings');
    `);
    expect(await bundleApp(folder)).toEqual({ ok: true, value: null });
    expect(smokeTestBundle(folder)).toEqual({ ok: true, value: '200 --help Settings\n' });
    const notices = readFileSync(join(folder, 'dist/THIRD-PARTY.txt'), 'utf8');
    expect(notices).toContain(readFileSync(join(modules, 'fastify/LICENSE'), 'utf8').trim());
    expect(notices).toMatch(/^abstract-logging \S+ \(MIT\)\s+.* no licence file.*\s+MIT License/m);
    expect(notices).toMatch(/^swagger-ui 5 \(Apache-2.0\)$/m);
  });

  it('shows our own lines in a stack trace, and only file names for packages', async () => {
    const folder = makeApp(`
      import fastify from 'fastify';

      function broken(): never {
        throw new Error(typeof fastify);
      }
      try {
        broken();
      } catch (error) {
        console.log(error.stack);
      }
      try {
        fastify({ bodyLimit: -1 });
      } catch (error) {
        console.log(error.stack);
      }
    `);
    await bundleApp(folder);
    const { status, stdout } = spawnSync(
      process.execPath,
      ['--enable-source-maps', join(folder, 'dist/main.js')],
      { encoding: 'utf8' },
    );
    expect(status).toBe(0);
    expect(stdout).toMatch(
      /Error: function\n +at broken \(\S+\/src\/main.ts:5:\d+\)\n.*\/src\/main.ts:8:/,
    );
    expect(stdout).toMatch(/at \w+ \(\S+\/fastify\/\S+\.js:1:1\)/);
  });

  it('reports the version and the commit that it was built with', async () => {
    const folder = makeApp(`
      import { createMetrics } from '@windlass/telemetry';
      console.log('Settings', JSON.stringify(createMetrics('demo').build));
    `);
    await bundleApp(folder, { version: '0.2.0-rc.1', commit: 'abc' });
    const value = 'Settings {"app":"demo","version":"0.2.0-rc.1","commit":"abc"}\n';
    expect(smokeTestBundle(folder)).toEqual({ ok: true, value });
  });

  it("fails if an import doesn't exist", async () => {
    const outcome = await bundleApp(makeApp("import './nowhere.ts';"));
    expect(outcome).toMatchObject({ ok: false, error: expect.stringContaining('nowhere.ts') });
  });

  it("fails if a dependency isn't in the bundle", async () => {
    const folder = makeApp(`
      import { createRequire } from 'node:module';
      createRequire(import.meta.url)('fastify');
    `);
    expect(await bundleApp(folder)).toMatchObject({ ok: true });
    const outcome = smokeTestBundle(folder);
    expect(outcome).toMatchObject({ ok: false, error: expect.stringContaining('fastify') });
  });
});

it('packs a command line that installs without a registry, and has the given version', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'windlass-cli-test-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  await packCli(cwd, '0.2.0-rc.1');
  const run = (program: string, args: string) =>
    spawnSync(program, args.split(' '), { cwd, encoding: 'utf8', timeout: 90_000 });
  const installed = run('npm', 'install --global --offline --prefix=. --cache=cache ./cli.tgz');
  expect(installed).toMatchObject({ status: 0 });
  expect(run('bin/windlass', '--version')).toMatchObject({ stdout: '0.2.0-rc.1\n' });
}, 200_000);

function makeApp(main: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'windlass-bundle-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  mkdirSync(join(folder, 'src'));
  writeFileSync(join(folder, 'package.json'), '{"type": "module"}');
  writeFileSync(join(folder, 'src/main.ts'), main);
  symlinkSync(modules, join(folder, 'node_modules'));
  return folder;
}
