import { expect, it } from 'vitest';
import { inspectCheckout } from './checkout.ts';
import { testCheckout } from './testing/test-checkout.ts';

const failure = (text: string) => ({ ok: false, error: [expect.stringContaining(text)] });

it("finds the commit, and the version's part of the changelog", async () => {
  const { root, git, write } = testCheckout();
  write('.env', 'ignored');
  expect(await inspectCheckout(root, '0.1.0')).toEqual({
    ok: true,
    value: { commit: git('rev-parse', 'HEAD'), notes: '## 0.1.0\n\n- The first release.\n' },
  });
});

it.each(['.gitignore', 'new.ts'])('rejects a checkout in which %s has changed', async (file) => {
  const { root, git, write } = testCheckout();
  git('config', 'status.showUntrackedFiles', 'no');
  write(file, 'changed');
  expect(await inspectCheckout(root, '0.1.0')).toEqual(failure(file));
});

it.each(['0.3.0', '0.2.0', '0.1.1'])('rejects %s, which has no changes listed', async (version) => {
  const { root } = testCheckout();
  expect(await inspectCheckout(root, version)).toEqual(failure(`"## ${version}"`));
});

it('rejects a version only if its tag is on another commit', async () => {
  const { root, git, commit } = testCheckout();
  git('tag', '--annotate', '--message=release', 'v0.1.0');
  expect(await inspectCheckout(root, '0.1.0')).toMatchObject({ ok: true });
  commit();
  expect(await inspectCheckout(root, '0.1.0')).toEqual(failure('v0.1.0 is on another commit'));
});
