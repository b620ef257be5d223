/**
 * Lists the npm packages in each image, as a CycloneDX file. Scanners can't find them in a bundle.
 *
 * `npm sbom` describes all packages of the workspace, and esbuild says which of them a program
 * contains. `npm sbom --omit dev --workspace` can't replace that: it lists the servers of the tests,
 * and leaves out packages that a development tool also needs, such as `yaml`.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { build } from 'esbuild';
import { runTool } from './run-tool.ts';

export type SbomOptions = {
  /** The checkout, with its packages installed. */
  readonly root: string;
  readonly apps: readonly string[];
  readonly version: string;
  readonly outDir: string;
};

type Sbom = {
  readonly $schema: string;
  readonly bomFormat: string;
  readonly specVersion: string;
  /** `bom-ref` is `<name>@<version>`. */
  readonly components: readonly { readonly 'bom-ref': string }[];
};

/** Writes `windlass-<app>-<version>.cdx.json` for each app. */
export async function writeSboms({ root, apps, version, outDir }: SbomOptions): Promise<void> {
  // The lock file has no addresses of a registry, unlike the installed packages.
  const options = ['--sbom-format=cyclonedx', '--package-lock-only', '--include=dev'];
  const workspace: Sbom = JSON.parse(await runTool(root, 'npm', ['sbom', ...options]));
  const { $schema, bomFormat, specVersion } = workspace;
  const described = new Map(workspace.components.map((each) => [each['bom-ref'], each]));
  await mkdir(outDir, { recursive: true });
  for (const app of apps) {
    const components = (await bundledPackages(root, app)).map((id) => ({
      ...required(described.get(id), `${id} in package-lock.json`),
      // npm's scope and properties are about the workspace, where a package may be optional.
      scope: 'required',
      properties: undefined,
    }));
    const metadata = { component: { type: 'container', name: `windlass/${app}`, version } };
    const sbom = { $schema, bomFormat, specVersion, version: 1, metadata, components };
    const file = join(outDir, `windlass-${app}-${version}.cdx.json`);
    await writeFile(file, `${JSON.stringify(sbom, null, 2)}\n`);
  }
}

/** `<name>@<version>` of each package with code in the program, sorted. */
async function bundledPackages(root: string, app: string): Promise<readonly string[]> {
  const folder = app === 'migrations' ? 'libs/shared/postgres/src/migrate' : `apps/${app}/src`;
  const hasApi = app === 'api' || app === 'single-pod';
  const served = hasApi ? ['apps/console/src/main.tsx', 'apps/cli/src/main.ts'] : [];
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [`${folder}/main.ts`, ...served],
    // Nothing is written, but several entry points need a folder.
    outdir: 'dist',
    bundle: true,
    platform: 'node',
    format: 'esm',
    // Prisma's engine is copied into the image, instead of bundled. It counts too.
    loader: { '.wasm': 'empty', '.css': 'empty', '.woff2': 'empty' },
    write: false,
    metafile: true,
    logLevel: 'silent',
  });
  const packageFolders = Object.values(metafile.outputs)
    .flatMap(({ inputs }) => Object.keys(inputs))
    .flatMap((file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []);
  const ids = new Set<string>();
  for (const each of new Set(packageFolders)) {
    const { name, version } = JSON.parse(await readFile(join(root, each, 'package.json'), 'utf8'));
    ids.add(`${name}@${version}`);
  }
  return [...ids].toSorted();
}
