import { describe, expect, it } from 'vitest';
import { parse } from './testing/parse.ts';
import { referenceDocument } from './testing/reference.ts';
import { runWindlass } from './testing/run.ts';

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
    ['port-forward web 1:70000', 'up to 65535'],
    ['delete', 'either a name or --file'],
    ['apply -f a --rollback-on-failure --no-wait', 'cannot be used with'],
    ['status', 'No API is configured'],
  ])('rejects "%s"', async (line, text) => {
    const { code, stdout, stderr } = await runWindlass(`${line} -o json`, {});
    expect([code, JSON.parse(stdout).error.code]).toEqual([2, 'usage']);
    expect(stderr).toContain(text);
  });

  it('rejects "exec web ls"', async () => {
    const stderr = expect.stringContaining('put -- before the command');
    expect(await runWindlass('exec web ls', {})).toMatchObject({ code: 125, stderr });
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
