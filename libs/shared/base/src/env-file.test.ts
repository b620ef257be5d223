import { expect, it } from 'vitest';
import { parseEnvFile } from './env-file.ts';

it.each([
  ['A=b=c', 'b=c'],
  ['  export A = b c  \r\n', 'b c'],
  ['# comment\n\nA=b#c # comment\n', 'b#c'],
  ['A=#b', '#b'],
  ['A= # comment', ''],
  ['A=$B\\n', '$B\\n'],
  ["A='b\\n # \"c'", 'b\\n # "c'],
  ['A="b\\n\\"c\\\\n\\d" # comment', 'b\n"c\\n\\d'],
  ['A="b\r\nC=d"', 'b\nC=d'],
])('parses %j', (text, value) => {
  expect(parseEnvFile(text)).toMatchObject({ value: [{ key: 'A', value }] });
});

it.each(['hunter2', 'B="hunter2', "B='hunter'2", '=hunter2'])('rejects %j by its line', (line) => {
  expect(parseEnvFile(`A="1\n2"\n${line}\n`)).toEqual({
    ok: false,
    error: { line: 3, message: expect.not.stringContaining('hunter') },
  });
});

it.each([
  ['URL="https://${SITE}/login"', false],
  ['URL=$SITE/login', false],
  ['URL=${SITE:-a}', false],
  ['URL=${EARLIER}', false],
  ["URL='${SITE}'", true],
  ['URL="\\${SITE}"', true],
  ['PASSWORD=pa$$SITE$word${OTHER}', true],
])('accepts the reference in %s: %s', (line, isAccepted) => {
  const error = { line: 1, message: expect.stringMatching(/URL refers to .* single quotes/) };
  const parsed = parseEnvFile(`${line}\nSITE=shop.test`, ['EARLIER']);
  expect(parsed).toMatchObject(isAccepted ? { ok: true } : { error });
});

it.each([
  ['```sh', 'code fence'],
  ['A\u00a0=b', 'no-break space'],
  ['A=\u00a0b', 'no-break space'],
])('names the cause in %j', (line, cause) => {
  expect(parseEnvFile(line)).toMatchObject({ error: { message: expect.stringContaining(cause) } });
});
