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
