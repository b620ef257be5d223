/** The `tokenCommand` of a context, with a stub API. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainEnv } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { runTokenCommand } from './connect.ts';
import { type StubResponse, standIn } from './testing/stand-in.ts';

it('runs the tokenCommand once, and again when the token expires in a watch', async () => {
  const list: StubResponse = [200, { items: [], nextCursor: null }];
  const api = await standIn([list, [401, { code: 'unauthenticated' }]]);
  const count = join(api.folder.path, 'count');
  const tokenCommand = `printf x >> ${count}; cat ${count}`;
  mkdirSync(join(api.folder.path, 'windlass'));
  const config = { contexts: [{ name: 'a', url: api.url, tokenCommand }] };
  writeFileSync(join(api.folder.path, 'windlass/config.yaml'), JSON.stringify(config), {
    mode: 0o600,
  });
  const { code, stdout } = await api.run('get deployments --watch -o json');
  expect([code, readFileSync(count, 'utf8')]).toEqual([3, 'xx']);
  expect(stdout).toContain('"items": []');
  const tokens = api.calls.map(({ headers }) => headers.authorization);
  expect(tokens).toEqual(['Bearer x', 'Bearer x', 'Bearer xx']);
  const io = { env: plainEnv(), stderr: () => undefined };
  await expect(runTokenCommand('exec sleep 60', io, 10)).rejects.toThrow('timed out after');
});
