import { deploymentDocument } from '@windlass/api-client';
import { expect, it } from 'vitest';
import { toYaml } from '../output.ts';
import { assertAllSet, parseDocuments } from './documents.ts';

/** `@` stands for `$`. */
const toText = (text: string) => text.replaceAll('@', '$');
const values = new Map([
  ['SET', 'x'],
  ['ODD', toText('@{A} @@{A}')],
]);
const parse = (text: string) => parseDocuments('a.yaml', text, (key) => values.get(key));
const read = (fields: string) => parse(`deployment: a\n${toText(fields)}`);

it.each([
  ['env: [{name: A, value: "https://@{HOST}/@{SET}"}]', ['env[0].value']],
  ['args: ["--queue=@{QUEUE}", "@{B:-1}"]', ['args[0]', 'args[1]']],
  ['command: [app, -c, "@{CONFIG}"]', ['command[2]']],
  ['args: [-c, "@{CONFIG}"]', ['args[1]']],
  ['command: [sh, -c, exec app, --, "@{QUEUE}"]', ['command[4]']],
  ['initContainers: [{env: [{value: "@{A}"}]}]', ['initContainers[0].env[0].value']],
  ['jobs: [{args: ["@{A}"]}]\nrelease: {args: ["@{A}"]}', ['jobs[0].args[0]', 'release.args[0]']],
  ['readinessProbe: {exec: {command: [check, "@{A}"]}}', ['readinessProbe.exec.command[1]']],
  ['command: [/bin/bash, -euc, "echo @{HOME}"]', []],
  ['command: [tini, --, sh, -e, -c]\nargs: ["@{CMD}"]', []],
  ['args: [-c, "echo @{HOME}"]', []],
  ['command: [node, -e, "a\\n`@{B}`"]', []],
  ['files: [{content: "@{HOME}"}]\nannotations: {value: "@{A}"}', []],
  ['env: [{value: "@{server.port} @(A) @@{A} @{ODD}"}]', []],
])('finds what %s leaves unset', (fields, unset) => {
  expect(read(fields)[0]?.unset?.map(({ field }) => field) ?? []).toEqual(unset);
});

it('names the option and the escape', () => {
  const message =
    'contains @{A:-1}. To replace it, write @{A} and add --set A=VALUE. To keep the text, write @@{A:-1}.';
  expect(() => assertAllSet(read('args: ["@{A:-1}", "@{HOST}"]'), ['HOST'])).toThrow(
    expect.objectContaining({
      code: 'usage',
      errors: [{ field: 'args[0]', message: toText(message) }],
    }),
  );
});

it('reads an export as the same spec, whatever is set', () => {
  const texts = ['@{SET}', '@@{SET}', 'a@{B:-c}@{B}', '@{server.port}'].map(toText);
  const spec = {
    args: texts,
    env: texts.map((value) => ({ name: 'A', value })),
    release: { command: ['sh', '-c', toText('echo @{HOME} @@{HOME}')] },
  };
  const exported = toYaml(deploymentDocument({ identifier: 'a', namespace: 'shop', spec }));
  const [document] = parse(exported);
  expect(document).toEqual({ ...document, unset: undefined, body: { namespace: 'shop', ...spec } });
});
