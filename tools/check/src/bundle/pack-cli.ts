/**
 * Packs the command line, for a release and for the API's /cli.tgz. It contains all its dependencies,
 * so npm needs no registry. `make run` starts this file as a program.
 */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import { banner } from './package-folders.ts';
import { readPackages, writeThirdParty } from './third-party.ts';

const source = resolve(import.meta.dirname, '../../../../apps/cli');
const own = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
/** npm takes a second. */
const packDeadlineMs = 120_000;

/** Writes the files of the package. */
export async function buildCli(folder: string, version: string): Promise<void> {
  const options = {
    bundle: true,
    platform: 'node',
    target: 'node26',
    supported: { 'dynamic-import': false },
  } as const;
  // One CommonJS file loads faster than ES modules. It still initializes only what a command uses.
  const { metafile } = await build({
    ...options,
    entryPoints: [join(source, 'src/program/program.ts')],
    outfile: join(folder, 'dist/program.cjs'),
    format: 'cjs',
    banner: { js: "'use strict';" },
    minifyWhitespace: true,
    lineLimit: 200,
    metafile: true,
  });
  // main.ts stays apart, because the compile cache that it enables only applies to later files.
  const program = { path: './program.cjs', external: true };
  await build({
    ...options,
    entryPoints: [join(source, 'src/main.ts')],
    outfile: join(folder, 'dist/main.js'),
    format: 'esm',
    banner: { js: banner },
    plugins: [
      {
        name: 'program',
        setup: (each) => each.onResolve({ filter: /program\.ts$/ }, () => program),
      },
    ],
  });
  const manifest = {
    name: own.name,
    version,
    description: 'The command line of Windlass',
    license: own.license,
    type: 'module',
    bin: { windlass: 'dist/main.js' },
    engines: { node: '>=26' },
  };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest, null, 2));
  cpSync(join(source, '../../LICENSE'), join(folder, 'LICENSE'));
  writeThirdParty(folder, readPackages(Object.keys(metafile.inputs)));
}

/** Replaces `<dist>/cli.tgz` atomically, because an API may be serving it. */
export async function packCli(dist: string, version: string = own.version): Promise<void> {
  mkdirSync(dist, { recursive: true });
  const folder = mkdtempSync(join(dist, 'cli-'));
  try {
    await buildCli(folder, version);
    execFileSync('npm', ['pack', '--loglevel=error'], { cwd: folder, timeout: packDeadlineMs });
    renameSync(join(folder, `windlass-cli-${version}.tgz`), join(dist, 'cli.tgz'));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (import.meta.main) await packCli(join(source, 'dist'));
