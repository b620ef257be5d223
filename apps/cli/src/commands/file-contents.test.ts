import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { afterAll, expect, it } from 'vitest';
import { readContents } from './file-contents.ts';

const folder = temporaryFolder();
afterAll(() => folder.remove());

it.each([
  [{ from: 'missing' }, '', 'cannot be read: ENOENT'],
  [{ content: '' }, '', 'must not be set together with content'],
  [{}, 'ä'.repeat(32_769), 'must have at most 64 KiB'],
  [{}, Buffer.from([0xe4]), 'must be a UTF-8 text file'],
  [{}, '\0', 'must be a UTF-8 text file'],
])('rejects a file that it cannot send unchanged: %#', async (fields, bytes, message) => {
  writeFileSync(join(folder.path, 'a'), bytes);
  const body = { files: [{ path: '/a', from: 'a', ...fields }] };
  const document = { kind: 'deployment', name: 'web', body, location: 'a.yaml' } as const;
  await expect(readContents(document, folder.path)).rejects.toThrow(
    `a.yaml: files[0].from ${message}`,
  );
});
