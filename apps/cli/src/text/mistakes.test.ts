import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { exampleFile, formatFileReference } from '../testing/file-reference.ts';
import { composeFile, foreignFields } from '../testing/foreign-files.ts';
import { findPlaceholders, parseDocuments } from './documents.ts';
import { suggestDocuments, suggestFields } from './mistakes.ts';

const read = (fields: string) => parseDocuments('a', `deployment: a\n${fields}`)[0]?.body ?? {};

// preflight.slow.test.ts checks that the API accepts these lines.
it('shows the lines to write, with the values of the file', async () => {
  const cases = [
    ...foreignFields.map((text) => [text, '----', ...suggestFields(read(text))]),
    [composeFile, '----', ...suggestDocuments(parse(composeFile))],
  ];
  const text = cases.map((lines) => `${lines.join('\n')}\n`).join('\n');
  await expect(text).toMatchFileSnapshot('testdata/mistakes.txt');
});

it('suggests nothing for valid fields', () => {
  expect(suggestFields(parseDocuments('a', exampleFile)[1]?.body ?? {})).toEqual([]);
  expect(suggestFields(read('env: []\nports: [{name: a, containerPort: 1}]'))).toEqual([]);
});

it('repeats no passwords', () => {
  const env = ['A=postgres://u:pw@db:5432/x', 'B=mysql://u:pw@db.test/x', 'DB_PASSWORD=pw'];
  const lines = suggestFields({ env }).join();
  expect(lines).toMatch(/database: { name: db,.*key: B .*key: DB_PASSWORD/);
  expect(lines).not.toContain('pw');
});

it('asks for quotes around a placeholder in braces', () => {
  expect(() => read(`env: [{name: A, value: \${A}}]`)).toThrow(
    expect.objectContaining({ notes: [expect.stringContaining('quotes')] }),
  );
});

it('copes with any type of value', () => {
  for (const key of foreignFields.flatMap((text) => Object.keys(read(text))))
    for (const value of [1, '', true, [], {}, [null], ['a', {}], [[]]])
      expect(() => suggestFields({ [key]: value })).not.toThrow();
});

it('warns of placeholders in images, hosts and variables, but not in files or commands', () => {
  const fields = `image: a:@{TAG:-1}
ingress: {host: a, aliases: ["@{HOST}"]}
containers: [{env: [{name: A, value: "@{b} @{server.port}"}]}]
command: [sh, -c, "@{HOME}"]
files: [{content: "@{HOME}"}]`;
  const warnings = findPlaceholders(read(fields.replaceAll('@', '$')));
  expect(warnings.map(({ message }) => message.replaceAll('$', '@'))).toEqual([
    'An image still contains @{TAG:-1}. To replace it, write @{TAG} and add --set TAG=VALUE.',
    'A host still contains @{HOST}. To replace it, add --set HOST=VALUE.',
    'The variable A still contains @{b}. To replace it, add --set b=VALUE.',
  ]);
});

it('is described by docs/reference/file.md', async () => {
  await expect(formatFileReference()).toMatchFileSnapshot('../../../../docs/reference/file.md');
});
