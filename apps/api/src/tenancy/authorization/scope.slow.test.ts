/** The rarer cases of scope.integration.test.ts. Each one sends more than 100 requests. */
import { afterAll, beforeAll, describe, it } from 'vitest';
import { expectHidden, expectReachable } from '../../testing/scope-checks.ts';
import { startTestApi, type TestApi } from '../../testing/test-api.ts';

let api: TestApi;
beforeAll(async () => {
  api = await startTestApi();
});
afterAll(() => api.stop());

describe('users cannot read or change resources outside their scope', () => {
  it.each([
    ['owner', 'owner', 'shop'],
    ['member', 'leaver', 'shop'],
    ['both', 'owner', 'shop'],
    ['both', 'blogger', 'blog'],
    ['root', 'owner', 'shop'],
    ['root', 'owner', 'lost'],
    ['owner', 'owner', 'default'],
  ])('every route lets %s reach what %s created in %s', async (user, creator, namespace) => {
    await expectReachable(api, user, creator, namespace);
  });

  it.each([
    ['stranger', 'owner', 'shop'],
    ['impostor', 'owner', 'shop'],
    ['member', 'impostor', 'fake'],
    ['member', 'both', 'blog'],
    ['owner', 'owner', 'lost'],
    ['member', 'owner', 'default'],
  ])('every route hides from %s what %s created in %s', async (user, creator, namespace) => {
    await expectHidden(api, user, creator, namespace);
  });
});
