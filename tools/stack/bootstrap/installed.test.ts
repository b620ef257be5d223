import { describe, expect, it } from 'vitest';
import { hasTools, listRequiredFolders, whyInstall } from './installed.mjs';

const lock = (packages: Record<string, object>) => JSON.stringify({ packages });
const expected = lock({
  '': { name: 'root' },
  'apps/api': { version: '0.1.0' },
  'node_modules/@windlass/app-api': { resolved: 'apps/api', link: true },
  'node_modules/a': { version: '1.0.0', integrity: 'x' },
  'node_modules/a/node_modules/@b/c': { version: '2.0.0', integrity: 'y' },
  'node_modules/for-another-platform': { version: '3.0.0', optional: true },
});
const installed = {
  'apps/api': { version: '0.1.0' },
  'node_modules/@windlass/app-api': { resolved: 'apps/api', link: true },
  'node_modules/a': { version: '1.0.0', integrity: 'x' },
  'node_modules/a/node_modules/@b/c': { version: '2.0.0', integrity: 'y' },
};

describe('whyInstall', () => {
  it("doesn't install if the packages match the lock file", () => {
    expect(whyInstall(expected, lock(installed), true)).toBeNull();
  });

  it('installs if nothing is installed, or an installation was interrupted', () => {
    expect(whyInstall(expected, null, true)).toBe('nothing is installed');
  });

  it('installs if a package is missing, even a linked one', () => {
    const { 'node_modules/a': _, ...withoutA } = installed;
    expect(whyInstall(expected, lock(withoutA), true)).toBe('a is missing');
    const { 'node_modules/@windlass/app-api': __, ...withoutLink } = installed;
    expect(whyInstall(expected, lock(withoutLink), true)).toBe('@windlass/app-api is missing');
  });

  it('installs if a version or the contents changed', () => {
    const older = {
      ...installed,
      'node_modules/a/node_modules/@b/c': { version: '1.9.0', integrity: 'z' },
    };
    expect(whyInstall(expected, lock(older), true)).toBe(
      '@b/c is 1.9.0, but the lock file has 2.0.0',
    );
    const other = { ...installed, 'node_modules/a': { version: '1.0.0', integrity: 'other' } };
    expect(whyInstall(expected, lock(other), true)).toMatch(/^a is 1\.0\.0/);
  });

  it('installs if a package of the checkout has moved to another folder', () => {
    const link = { resolved: 'services/api', link: true };
    const moved = { ...installed, 'node_modules/@windlass/app-api': link };
    expect(whyInstall(expected, lock(moved), true)).toBe('@windlass/app-api has moved');
  });

  it('installs if a package is no longer needed', () => {
    const more = { ...installed, 'node_modules/old': { version: '1.0.0' } };
    expect(whyInstall(expected, lock(more), true)).toBe('old is no longer in the lock file');
  });

  it('needs the tools only for tests and checks, and keeps them if they are installed', () => {
    const withTool = lock({
      ...JSON.parse(expected).packages,
      'node_modules/linter': { version: '4.0.0', dev: true },
    });
    expect(whyInstall(withTool, lock(installed), false)).toBeNull();
    expect(whyInstall(withTool, lock(installed), true)).toBe('linter is missing');
    expect(hasTools(lock(installed))).toBe(false);
    expect(hasTools(withTool)).toBe(true);
    const folders = ['node_modules/a', 'node_modules/a/node_modules/@b/c'];
    expect(listRequiredFolders(withTool, false)).toEqual(folders);
    expect(listRequiredFolders(withTool, true)).toEqual([...folders, 'node_modules/linter']);
  });
});
