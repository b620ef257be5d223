import type { Schemas } from '@windlass/api-client';
import { defaultSpec } from '@windlass/database-model/defaults';
import { describe, expect, it } from 'vitest';
import { assertUnique, databaseDocument, parseDocuments } from './documents.ts';
import { describeKeptFields } from './kept-fields.ts';

it.each([
  ['database: a\n---\nimage: x', 'a.yaml, document 2: the first field must be'],
  ['deployment: a\nimage: x\nimage: y', 'a.yaml: Map keys must be unique, at line 3'],
  [
    'database: a\n---\ndatabase: a',
    'document 2: database a is already defined in a.yaml, document 1',
  ],
  ['namespace: a\nitems: []', 'only "shared" can be next to "items", not "namespace"'],
  [
    'items: [{deployment: a, ingress: &i {host: h}}, {deployment: b, ingress: *i}]',
    'item 2: the address h/ is already defined in a.yaml, document 1, item 1',
  ],
  [
    'items: [{deployment: a, ingress: {host: h, path: /a/}}, {deployment: b, ingress: {host: i, aliases: [h], path: /a}}]',
    'item 2: the address h/a is already defined',
  ],
  ['# nothing', 'no documents'],
  ['```yaml\ndeployment: a\n```', 'a.yaml: Remove the code fence of Markdown (```), at line 1'],
  ['deployment: a\n```', 'code fence of Markdown (```), at line 2'],
  [
    'deployment:\u00a0 a',
    'no-break space (U+00A0) with an ordinary one, or quote the text, at line 1, column 12',
  ],
  ['deployment: a\nlabels:\n\u00a0\u00a0a: b', 'no-break space'],
  ['deployment: a\nenv:\n- name:\u00a0A', 'no-break space'],
  ['deployment: a\nargs:\n-\u00a0b', 'no-break space'],
  ['deployment: a\nimage: b\u00a0\n', 'no-break space'],
])('rejects the file %j', (text, message) => {
  expect(() => assertUnique(parseDocuments('a.yaml', text))).toThrow(message);
});

it.each(['Bonjour\u00a0!', '"\u00a0"', '| # text\n    \u00a0a\n    ```', 'a # \u00a0'])(
  'accepts the value %j',
  (value) => {
    const text = `deployment: a\nlabels:\n  a: ${value}\n`;
    expect(parseDocuments('a.yaml', text)).toHaveLength(1);
  },
);

it("exports a database's version only if a catalogue can offer it", () => {
  const exported = (version: string) =>
    databaseDocument({
      name: 'a',
      spec: { version, extensions: [] as string[] },
    } as Schemas['Database']);
  expect(exported('17-standard')).toHaveProperty('version', '17-standard');
  expect(exported('postgresql:15.0')).not.toHaveProperty('version');
});

it('exports a null schedule only if backups were declined', () => {
  const exported = (backupsDeclined: boolean) => {
    const spec = { backupSchedule: null, backupsDeclined, extensions: [] as string[] };
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is needed
    return databaseDocument({ name: 'a', spec } as Schemas['Database']);
  };
  expect(exported(true)).toHaveProperty('backupSchedule', null);
  expect(exported(false)).not.toHaveProperty('backupSchedule');
});

it('exports `synchronous: false` only if the owner has set it', () => {
  const exported = (synchronousDeclined: boolean) => {
    const spec = { synchronous: false, synchronousDeclined, extensions: [] as string[] };
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- nothing else is needed
    return databaseDocument({ name: 'a', spec } as Schemas['Database']);
  };
  expect(exported(true)).toHaveProperty('synchronous', false);
  expect(exported(false)).not.toHaveProperty('synchronous');
});

describe('the values of a file', () => {
  const read = (text: string, kind = 'deployment') =>
    parseDocuments('a.yaml', `${kind}: 1\n${text}`)[0]?.body;

  it.each(['17', '17.10', '0755', '1e3', '0x1F', '12345678901234567890', 'True', 'no', '.inf'])(
    'keep the text %s',
    (text) => {
      expect(read(`version: ${text}`, 'database')).toEqual({ version: text });
      expect(read(`args: [${text}]\nlabels: {${text}: ${text}}`)).toEqual({
        args: [text],
        labels: { [text]: text },
      });
    },
  );

  it.each([
    ['replicas: &n 2\nenv: [{value: *n}]', { replicas: 2, env: [{ value: '2' }] }],
    [
      'labels: &a {port: 1}\nnodeSelector: {<<: *a, optional: on}',
      { nodeSelector: { port: '1', optional: 'on' } },
    ],
    ['annotations:\n  save:\nenv:\n- value:', { annotations: { save: '' }, env: [{ value: '' }] }],
    ['env:\nimage: ~\nresources: {limits: }', { resources: {} }],
    [
      'containers: [{name: 1, tty: yes, livenessProbe: {httpGet: {port: 80, path: 1}}}]',
      {
        containers: [{ name: '1', tty: true, livenessProbe: { httpGet: { port: 80, path: '1' } } }],
      },
    ],
    ['volumes: [{secret: {defaultMode: 0400}}]', { volumes: [{ secret: { defaultMode: 0o400 } }] }],
    ['newer: {a: 1}\nconstructor: 1', { newer: { a: 1 }, constructor: 1 }],
  ])('are read from %j', (text, body) => {
    const { labels: _labels, ...found } = read(text) ?? {};
    expect(found).toEqual(body);
    expect(Object.keys(found)).toEqual(Object.keys(body));
  });

  it('get only the keys of --set, with the type of their field', () => {
    const values = new Map(Object.entries({ N: '07', ON: 'true', TEXT: 'a: [$&, ${N}]\n' }));
    const text = `shared: &a {replicas: "\${N}", tty: "\${ON}"}
items: [{<<: *a, deployment: "\${N}", args: ["\${ON}", "\${TEXT}\${HOME}"]}]`;
    expect(parseDocuments('a.yaml', text, (key) => values.get(key))).toMatchObject([
      { name: '07', body: { replicas: 7, tty: true, args: ['true', 'a: [$&, ${N}]\n${HOME}'] } },
    ]);
  });

  it('are null only where null is a value', () => {
    const text = 'version: ~\nconfig: {a: 1, save: }\nbackupSchedule: null\r\n---\r\n';
    const body = { config: { a: '1', save: '' }, backupSchedule: null };
    expect(read(text, 'database')).toStrictEqual(body);
  });
});

it('reads a list whose last line is commented out as empty, and names what stays', () => {
  const text = 'database: a\nconfig:\n  # work_mem: 8MB\nextensions:\n  # - vector\ncpu:';
  const body = parseDocuments('a.yaml', text)[0]?.body ?? {};
  expect(body).toEqual({ config: {}, extensions: [] });
  const spec = { ...defaultSpec, version: '17', replicas: 3, config: { work_mem: '8MB' } };
  const database = { name: 'a', spec, verifyEveryDays: null } as unknown as Schemas['Database'];
  expect(describeKeptFields(body, database)).toBe('replicas: 3');
  expect(describeKeptFields({ replicas: 3 }, database)).toBe('config: work_mem');
});
