import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lockFindings } from './install.ts';

function read(file: string) {
  return JSON.parse(readFileSync(join(import.meta.dirname, '../../..', file), 'utf8'));
}

describe('install', () => {
  it("finds a lock file that doesn't match a package.json", () => {
    const locked = new Map([
      ['', { devDependencies: { vitest: '5.1.0' } }],
      ['libs/base', { dependencies: { b: '1.0.0', a: '1.0.0' } }],
      ['node_modules/@windlass/base', { resolved: 'libs/base', link: true }],
    ]);
    const root = { devDependencies: { vitest: '5.1.0' } };
    const base = { name: '@windlass/base', dependencies: { a: '1.0.0', b: '1.0.0' } };
    const findings = (manifest: typeof base | null) =>
      lockFindings(locked, (folder) => (folder === '' ? root : manifest)).map(({ path }) => path);
    expect(findings(base)).toEqual([]);
    expect(findings({ ...base, dependencies: { a: '1.0.0', b: '1.0.1' } })).toEqual([
      'libs/base/package.json',
    ]);
    expect(findings(null)).toEqual(['libs/base/package.json']);
  });

  it('allows the install script of every package that has one', () => {
    const packages: Record<string, { hasInstallScript?: true }> =
      read('package-lock.json').packages;
    const withScript = Object.keys(packages).filter((path) => packages[path]?.hasInstallScript);
    // From npm 12 on, the other scripts don't run. The pinned Node comes from such a script.
    const names = withScript.map((path) => path.replace(/^.*node_modules\//, ''));
    expect(Object.keys(read('package.json').allowScripts)).toEqual([...new Set(names)].toSorted());
  });

  it("pins the migration engine to the version that Prisma's own engines have", () => {
    const { packages } = read('package-lock.json');
    const { dependencies } = read('libs/shared/postgres/package.json');
    const { version } = packages['node_modules/@prisma/engines-version'];
    expect(dependencies['@prisma/schema-engine-wasm']).toBe(version);
  });
});
