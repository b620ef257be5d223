import { describe, expect, it } from 'vitest';
import { listRequiredFolders, whyInstall } from './installed.mjs';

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
    expect(whyInstall(expected, lock(installed))).toBeNull();
  });

  it('installs if nothing is installed, or an installation was interrupted', () => {
    expect(whyInstall(expected, null)).toBe('nothing is installed');
  });

  it('installs if a package is missing, even a linked one', () => {
    const { 'node_modules/a': _, ...withoutA } = installed;
    expect(whyInstall(expected, lock(withoutA))).toBe('a is missing');
    const { 'node_modules/@windlass/app-api': __, ...withoutLink } = installed;
    expect(whyInstall(expected, lock(withoutLink))).toBe('@windlass/app-api is missing');
  });

  it('installs if a version or the contents changed', () => {
    const older = {
      ...installed,
      'node_modules/a/node_modules/@b/c': { version: '1.9.0', integrity: 'z' },
    };
    expect(whyInstall(expected, lock(older))).toBe('@b/c is 1.9.0, but the lock file has 2.0.0');
    const other = { ...installed, 'node_modules/a': { version: '1.0.0', integrity: 'other' } };
    expect(whyInstall(expected, lock(other))).toMatch(/^a is 1\.0\.0/);
  });

  it('installs if a package of the checkout has moved to another folder', () => {
    const link = { resolved: 'services/api', link: true };
    const moved = { ...installed, 'node_modules/@windlass/app-api': link };
    expect(whyInstall(expected, lock(moved))).toBe('@windlass/app-api has moved');
  });

  it('installs if a package is no longer needed', () => {
    const more = { ...installed, 'node_modules/old': { version: '1.0.0' } };
    expect(whyInstall(expected, lock(more))).toBe('old is no longer in the lock file');
  });

  it('needs the development packages too, because they cannot be added while a stack runs', () => {
    const withTool = lock({
      ...JSON.parse(expected).packages,
      'node_modules/linter': { version: '4.0.0', dev: true },
    });
    expect(whyInstall(withTool, lock(installed))).toBe('linter is missing');
    const folders = ['node_modules/a', 'node_modules/a/node_modules/@b/c'];
    expect(listRequiredFolders(withTool)).toEqual([...folders, 'node_modules/linter']);
  });
});
