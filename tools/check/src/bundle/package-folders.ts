/**
 * Some packages read files next to their own code. In a bundle, `__dirname` is the bundle's folder.
 * For these packages, this plugin changes it to a subfolder with the package's name, which contains
 * their files.
 */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Plugin } from 'esbuild';
import type { BundledPackage } from './third-party.ts';

/** CommonJS packages expect these variables. The last one is for this plugin. */
export const banner = [
  "import { createRequire as __createRequire } from 'node:module';",
  'const require = __createRequire(import.meta.url);',
  'const __filename = import.meta.filename;',
  'const __dirname = import.meta.dirname;',
].join('\n');

type AssetPackage = {
  readonly name: string;
  /** Files to copy next to the bundle, relative to the package. */
  readonly files: readonly string[];
  /** Other projects in these files, whose licences the package doesn't mention. */
  readonly contains?: readonly BundledPackage[];
};

export const assetPackages: readonly AssetPackage[] = [
  {
    name: '@fastify/swagger-ui',
    files: ['static'],
    contains: [{ name: 'swagger-ui', version: '5', identifier: 'Apache-2.0' }],
  },
  { name: '@grpc/reflection', files: ['build/proto/grpc'] },
  { name: 'grpc-health-check', files: ['proto'] },
];

export const packageFolders: Plugin = {
  name: 'package-folders',
  setup(build) {
    for (const { name } of assetPackages) {
      const folder = `node_modules/${name}/`;
      const filter = new RegExp(`${folder.replaceAll('/', '[\\\\/]')}.*\\.js$`);
      build.onLoad({ filter }, ({ path }) => {
        const normal = path.replaceAll('\\', '/');
        const inside = normal.slice(normal.lastIndexOf(folder) + folder.length);
        const beside = `${name}/${dirname(inside)}`;
        const text = readFileSync(path, 'utf8');
        return {
          contents: text.replaceAll(
            /\b__dirname\b/g,
            `(__dirname + ${JSON.stringify(`/${beside}`)})`,
          ),
        };
      });
    }
  },
};
