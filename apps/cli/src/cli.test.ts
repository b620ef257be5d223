import { readFileSync } from 'node:fs';
import type { Schemas } from '@windlass/api-client';
import { describe, expect, it } from 'vitest';
import { chooseTarget, parseContexts, type Sources } from './config.ts';
import { withTokenRenewal } from './connect.ts';
import { toYaml } from './output.ts';
import { parseDuration } from './program/define.ts';
import { createProgram } from './program/program.ts';
import { referenceDocument } from './testing/reference.ts';
import { runWindlass } from './testing/run.ts';
import { databaseDocument, orderDocuments, parseDocuments } from './text/documents.ts';
import { aligned } from './text/lines.ts';
import { addContext, commandLine, nextSteps } from './text/next-steps.ts';

/** Throws unless the program accepts the command. */
async function parse(line: string): Promise<void> {
  const words = (line.match(/'[^']*'|\S+/g) ?? []).slice(1);
  const ignore = () => undefined;
  const program = createProgram(
    { stdout: ignore, stderr: ignore, version: '1' },
    async () => undefined,
    async () => undefined,
  );
  await program.parseAsync(words, { from: 'user' });
}

describe('the program', () => {
  it('is described by docs/reference/cli.md', async () => {
    await expect(referenceDocument()).toMatchFileSnapshot('../../../docs/reference/cli.md');
  });

  it('accepts the examples in its help', async () => {
    const examples = referenceDocument().match(/^ {2}windlass (?!lock run)[^|>$\n]+$/gm) ?? [];
    expect(examples.length).toBeGreaterThan(40);
    for (const example of examples) await parse(example);
  });

  it.each([
    ['stauts', 'Did you mean status?'],
    ['get deploymnets', 'Did you mean deployments?'],
    ['get pods', 'usage: windlass get pods NAME'],
    ['get databases --waited', '--waited is not supported for databases'],
    ['scale web many', 'Use a whole number.'],
    ['restart web --timeout 5', 'such as 90s'],
    ['logs web --tail 0', 'Use at least 1.'],
    ['exec web ls', 'put -- before the command'],
    ['port-forward web 1:70000', 'up to 65535'],
    ['delete', 'either a name or --file'],
    ['apply -f a --rollback-on-failure --no-wait', 'cannot be used with'],
    ['status', 'No API is configured'],
  ])('rejects "%s"', async (line, text) => {
    const { code, stdout, stderr } = await runWindlass(`${line} -o json`, {});
    expect([code, JSON.parse(stdout).error.code]).toEqual([2, 'usage']);
    expect(stderr).toContain(text);
  });

  it.each([
    ['lock run k --wait soon -- true', 'such as 90s'],
    ['lock run k --ttl 90 -- true', 'such as 90s'],
    // Without the separator, grep's -w would be parsed as ours.
    ['lock run k grep -w 5m log', 'put -- before the command'],
    ['lock run k --bad -- kubectl -o json', 'unknown option'],
  ])('rejects "%s", and leaves stdout alone', async (line, text) => {
    const stderr = expect.stringContaining(text);
    expect(await runWindlass(line, {})).toEqual({ code: 2, stdout: '', stderr });
  });
});

it.each([
  'set shop KEY=hunter2',
  'set KEY=hunter2 --from-file a',
  'set shop KEY hunter2',
  'set shop --from-literal=KEY=hunter2',
  'set shop KEY --body=hunter2',
  'unset shop KEY=hunter2',
])('rejects "secret %s" before any request, and does not repeat the value', async (words) => {
  const { code, stdout, stderr } = await runWindlass(`secret ${words} -o json`, {});
  expect(`${code} ${stdout}${stderr}`).toMatch(/^2 (?!.*hunter2).*not accepted as arguments/s);
});

describe('next steps', () => {
  const endpoint = { url: 'https://eu.example.com/', context: 'eu' };

  it('are commands that exist, for each action of the API', async () => {
    const openapi = readFileSync(new URL('../../api/openapi.json', import.meta.url), 'utf8');
    const actions: Schemas['NextStep']['action'][] =
      JSON.parse(openapi).components.schemas.NextStep.properties.action.enum;
    const next = actions
      .filter((action) => action !== 'runbook')
      .map((action) => ({ action, label: '', revision: 4, id: 'x' }));
    const steps = nextSteps({ kind: 'database', name: 'orders', next }, endpoint);
    expect(steps).toHaveLength(next.length);
    expect(steps).toContain('windlass logs database/orders --context eu');
    for (const step of steps) await parse(step);
  });

  it.each([
    ['`windlass db resume orders -n shop`', '`windlass db resume orders -n shop --context eu`'],
    ['`windlass db resume orders`', '`windlass db resume orders -n blog --context eu`'],
  ])('add the namespace and the context to %s', (text, expected) => {
    expect(addContext(text, { ...endpoint, namespace: 'blog' })).toBe(expected);
  });

  it('use absolute URLs and shell quoting, and skip unknown actions', () => {
    const next = [{ action: 'new' }, { action: 'runbook', path: '/runbooks/quota' }] as never;
    expect(nextSteps({ kind: 'deployment', name: 'web', next }, endpoint)).toEqual([
      'https://eu.example.com/runbooks/quota',
    ]);
    expect(commandLine(endpoint, 'why', "a'; b")).toBe(`windlass why 'a'\\''; b' --context eu`);
  });
});

it('removes control characters before it aligns a table', () => {
  expect(
    aligned([
      ['a\u001b[2J\u009b\u202e', 'x\ny'],
      ['b', null],
    ]),
  ).toEqual(['a[2J  x y', 'b     -']);
});

it('quotes strings that YAML 1.1 parsers, such as kubectl, would read as another type', () => {
  expect(toYaml(['on', '12:30', '0o7', 'web'])).toBe('- "on"\n- "12:30"\n- "0o7"\n- web\n');
});

describe('the target', () => {
  const us = { name: 'us', url: 'https://us.example.com', tokenCommand: 'login' };
  const eu = { name: 'eu', url: 'https://eu.example.com', user: 'ada' };
  const local = 'http://127.0.0.1:8001';
  const sources: Sources = { env: {}, file: 'f', contexts: [us, eu], localUrl: () => local };
  const other = 'https://us.example.com:8443';

  it.each([
    [{}, undefined, us.url, us],
    [{}, 'eu', eu.url, eu],
    [{}, 'local', local, { user: 'admin' }],
    [{ WINDLASS_USER: 'ada' }, 'local', local, { user: 'ada' }],
    [{ WINDLASS_URL: us.url }, undefined, us.url, us],
    [{ WINDLASS_URL: other }, undefined, other, {}],
    [{ WINDLASS_URL: `${eu.url}/staging` }, undefined, `${eu.url}/staging`, {}],
    [{ WINDLASS_URL: other, WINDLASS_TOKEN: 't' }, undefined, other, { token: 't' }],
    [{ WINDLASS_URL: other, WINDLASS_TOKEN: 't' }, 'eu', eu.url, eu],
    [{ WINDLASS_TOKEN: 't' }, 'eu', eu.url, eu],
    [{ WINDLASS_TOKEN: 't' }, 'local', local, { user: 'admin' }],
  ])('with %j and the context %s', (env, context, url, as) => {
    const target = chooseTarget({ ...sources, env }, context);
    expect([target.url, target.as]).toEqual([url, as]);
  });

  it('is not guessed for WINDLASS_TOKEN', () => {
    const env = { WINDLASS_TOKEN: 't' };
    expect(() => chooseTarget({ ...sources, env }, undefined)).toThrow('only sent to WINDLASS_URL');
  });

  it('reads numbers and merge keys in the config file', () => {
    const text = 'contexts: [&a {name: 1.10, url: "http://a", user: 007}, {<<: *a, name: b}]';
    expect(parseContexts('f', () => text)).toMatchObject([{ name: '1.10' }, { user: '007' }]);
  });

  it('names the wrong field of the config file', () => {
    expect(() => parseContexts('f', () => 'contexts: [{name: a, token: b}]')).toThrow(
      'f: contexts[0].token is not one of name, url, user, tokenCommand, namespace',
    );
  });
});

it('renews each expired token once, even if several requests get a 401', async () => {
  let valid = 1;
  let issued = 1;
  const fetch = async ({ headers }: Request) => {
    const isValid = headers.get('authorization') === `Bearer ${valid}`;
    return new Response(null, { status: isValid ? 200 : 401 });
  };
  const client = withTokenRenewal('1', async () => String(++issued), fetch);
  const call = async () => {
    const headers = { authorization: `Bearer ${await client.token()}` };
    return (await client.fetch(new Request('https://example.com', { headers }))).status;
  };
  for (; valid <= 3; valid++) {
    expect([await Promise.all([call(), call()]), issued]).toEqual([[200, 200], valid]);
  }
});

it.each([
  ['database: a\n---\nimage: x', 'a.yaml, document 2: the first field must be'],
  ['deployment: a\nimage: x\nimage: y', 'a.yaml, document 1: Map keys must be unique at line 3'],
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
])('rejects the file %j', (text, message) => {
  expect(() => orderDocuments(parseDocuments('a.yaml', text))).toThrow(message);
});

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

it('reads a duration as kubectl and Helm write it', () => {
  expect(['5m0s', '1h30m', '1.5h', '2d'].map(parseDuration)).toEqual([
    300_000, 5_400_000, 5_400_000, 172_800_000,
  ]);
  for (const text of ['0s', '5', '5ms', '1.h', ''])
    expect(() => parseDuration(text)).toThrow('90s');
});

// biome-ignore-start lint/suspicious/noTemplateCurlyInString: --set replaces them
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
// biome-ignore-end lint/suspicious/noTemplateCurlyInString: see above
