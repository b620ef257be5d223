/** A file that changes `readOnlyLogin` and uses that login, with a stub API. */
import { expect, it } from 'vitest';
import { runWindlass } from '../testing/run.ts';
import { dryRun, found, type StubResponse, standIn } from '../testing/stand-in.ts';

/** @param responses to the dry runs of the deployment */
async function check(readOnlyLogin: boolean, ...responses: StubResponse[]) {
  const operations = [{ type: 'set-access', change: { readOnlyLogin } }];
  const { env } = await standIn([
    [200, { valid: true, problems: [], operations, settings: {} }],
    [200, { namespace: 'shop', spec: { readOnlyLogin: !readOnlyLogin } }],
    [200, { items: [{ namespace: 'shop', spec: {} }] }],
    ...responses,
  ]);
  const file = `{database: orders, engine: postgres, readOnlyLogin: ${readOnlyLogin}}
---
{deployment: web, image: "a:1", env: [{name: DB, database: {name: orders, key: url, readOnly: true}}]}`;
  return runWindlass('apply -f - --dry-run -n shop', env, file);
}

it('accepts a login that the file turns on, and still finds other problems', async () => {
  expect((await check(true, dryRun(), found())).stdout).toMatch(/web.* would be changed/);
  const forbidden = dryRun({ code: 'policy-violation', field: 'image', message: 'is forbidden' });
  expect((await check(true, forbidden)).stderr).toContain('is forbidden');
});

it('rejects a login that the file turns off', async () => {
  expect((await check(false, dryRun())).stderr).toContain('needs readOnlyLogin: true');
});
