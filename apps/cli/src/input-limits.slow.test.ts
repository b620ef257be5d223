/** Oversized input is refused within a small heap. Without the limits, each of these exhausts it, or hangs. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { standIn, start } from './testing/stand-in.ts';

const repeat = (count: number, toLine: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => toLine(index)).join('\n');

const anchors = (first: string, levels: number) =>
  `deployment: a\na0: &a0 ${first}\n${repeat(levels, (at) => `a${at + 1}: &a${at + 1} [${`*a${at},`.repeat(9)}]`)}`;

const apply = 'apply -f FILE';
const importEnv = 'secret set a -n shop --from-env-file FILE';

it.each([
  ['anchors around an empty list', apply, anchors('[]', 12), 'more than 200000 keys and values'],
  ['aliases of a long text', apply, anchors('x'.repeat(500_000), 3), 'more than 4 MiB of text'],
  ['an anchor in itself', apply, 'deployment: a\nargs: &a [*a]', 'contains itself'],
  ['many keys', apply, repeat(30_000, (at) => `key${at}: a`), 'more than 2000 entries'],
  ['many small lists', apply, `[${'[],'.repeat(1_000_000)}]`, 'more than 200000 keys and values'],
  ['many empty lines', apply, '\n'.repeat(4_000_000), 'more than 200000 lines'],
  ['deep nesting', apply, `deployment: a\nargs: ${'['.repeat(50_000)}`, 'nested more than 64'],
  ['many documents', apply, repeat(20_000, () => '---\nkind: Service'), 'the first field must be'],
  ['an endless file', 'apply -f /dev/zero', '', 'larger than 4 MiB'],
  ['an endless secret', 'secret set a -n shop --from-file /dev/zero', '', 'larger than 4 MiB'],
  ['many blanks', importEnv, `A=b${' '.repeat(2_000_000)}c\n=`, 'Expected KEY=value'],
  ['many variables', importEnv, 'A=\n'.repeat(1_000_000), 'at most 10000 keys'],
])('refuses %s', async (_name, line, text, message) => {
  const { env, folder, calls } = await standIn([]);
  const file = join(folder.path, 'input');
  writeFileSync(file, text);
  const args = line.split(' ').map((each) => each.replace('FILE', file));
  const { seen, exited } = start(args, { ...env, NODE_OPTIONS: '--max-old-space-size=64' });
  expect([await exited, seen.stderr]).toEqual([[2, null], expect.stringContaining(message)]);
  expect(seen.stderr.split('\n').length).toBeLessThan(60);
  expect(calls).toEqual([]);
});

it.each([
  [2_000, 'at most 1000'],
  [900, 'the first field must be'],
])('refuses a folder of %i manifests in a few lines', async (count, message) => {
  const { folder, run } = await standIn([]);
  const manifests = join(folder.path, 'manifests');
  mkdirSync(manifests);
  for (let at = 0; at < count; at += 1)
    writeFileSync(join(manifests, `${at}.yaml`), 'kind: Service');
  const { code, stderr } = await run(`apply -f ${manifests}`);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
  expect(stderr.split('\n').length).toBeLessThan(60);
});
