import { expect, it, vi } from 'vitest';
import { withTokenRenewal } from './connect.ts';
import { runWindlass } from './testing/run.ts';
import { standIn } from './testing/stand-in.ts';

it('renews the token of WebSockets once, before it expires, and survives a failure', async () => {
  const issue = (seconds: number) =>
    `a.${Buffer.from(JSON.stringify({ exp: Date.now() / 1_000 + seconds })).toString('base64url')}.b`;
  const [old, fresh] = [issue(20), issue(3_600)];
  const renew = vi.fn<() => Promise<string>>(async () => fresh);
  renew.mockRejectedValueOnce(new Error('down'));
  const { getFreshToken } = withTokenRenewal(old, renew, fetch);
  expect(await getFreshToken()).toBe(old);
  expect(await Promise.all([getFreshToken(), getFreshToken()])).toEqual([fresh, fresh]);
  expect([await getFreshToken(), renew.mock.calls.length]).toEqual([fresh, 2]);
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

it.each(['get deployments', 'exec web -- true'])(
  'sends the user of `%s` in UTF-8',
  async (line) => {
    const api = await standIn([[403, { code: 'forbidden' }]]);
    const user = "jürgen.o'brien@例子.example";
    await runWindlass(line, { ...api.env, WINDLASS_USER: user });
    const sent = String(api.calls.at(-1)?.headers['x-user-id']);
    expect(Buffer.from(sent, 'latin1').toString()).toBe(user);
  },
);

it.each([
  [431, 'Request Header Fields Too Large'],
  [400, '<title>400 Request Header Or Cookie Too Large</title>'],
])('names the cause if a proxy rejects a large token with %i', async (status, page) => {
  const api = await standIn([[status, page]]);
  expect((await api.run('get deployments')).stderr).toMatch(/for a proxy .* too many groups/);
});
