/**
 * Packs the command line that the API serves at /cli.tgz. It contains all its dependencies, so npm
 * needs no registry. `make run` starts this file as a program.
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
/** npm takes a second. */
const packDeadlineMs = 120_000;

/** Replaces `<dist>/cli.tgz` atomically, because an API may be serving it. */
export async function packCli(dist: string, version?: string): Promise<void> {
  mkdirSync(dist, { recursive: true });
  const folder = mkdtempSync(join(dist, 'cli-'));
  try {
    const { metafile } = await build({
      entryPoints: [join(source, 'src/main.ts')],
      outdir: join(folder, 'dist'),
      bundle: true,
      splitting: true,
      platform: 'node',
      format: 'esm',
      target: 'node22',
      metafile: true,
      banner: { js: banner },
    });
    const own = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8'));
    const manifest = {
      name: own.name,
      version: version ?? own.version,
      license: own.license,
      type: 'module',
      bin: { windlass: 'dist/main.js' },
      engines: { node: '>=22' },
    };
    writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest, null, 2));
    cpSync(join(source, '../../LICENSE'), join(folder, 'LICENSE'));
    writeThirdParty(folder, readPackages(Object.keys(metafile.inputs)));
    execFileSync('npm', ['pack', '--loglevel=error'], { cwd: folder, timeout: packDeadlineMs });
    renameSync(join(folder, `windlass-cli-${manifest.version}.tgz`), join(dist, 'cli.tgz'));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

if (import.meta.main) await packCli(join(source, 'dist'));
