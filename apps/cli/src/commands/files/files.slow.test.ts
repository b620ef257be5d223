/** What `apply` and `delete` check in their files before they change anything, with a stub API. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainEnv, runExample } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { runWindlass } from '../../testing/run.ts';
import { dryRun, found, request, standIn } from '../../testing/stand-in.ts';
import { fileDryRun, rejectedFile } from '../../testing/stand-in-files.ts';

it.each([
  ['an address of another deployment', { code: 'conflict', field: 'ingress.host' }],
  ['a quota', { code: 'quota-exceeded', field: 'replicas' }],
])('names the document that the API rejects, and sends nothing else: %s', async (_, problem) => {
  const api = await standIn([rejectedFile(1, problem)]);
  const file = 'items: [{deployment: a}, {deployment: b}]';
  const { code, stderr } = await runWindlass('apply -f - --no-wait', api.env, file);
  expect(`${code} ${stderr}`).toMatch(/^3 .*item 2 \(deployment b\): The change would be rejected/);
  expect(stderr).toContain(problem.field);
  expect(api.calls.map(({ url }) => url)).toEqual(['/api/v1/files']);
});

it('reports all documents and files that cannot be read', async () => {
  const { env } = await standIn([]);
  const file = 'apiVersion: v1\n---\ndeployment: a\n---\nb: [';
  const { stdout, stderr } = await runWindlass('apply -f missing.yaml -f - -o json', env, file);
  expect(stderr).toMatch(/missing.yaml.*document 1.* deployment: web\n.*document 3/s);
  expect(JSON.parse(stdout).otherErrors).toHaveLength(2);
});

it('suggests --set if a rejected field still has a placeholder', async () => {
  const api = await standIn([rejectedFile(0, { code: 'validation-failed', field: 'env[0].name' })]);
  const file = `{deployment: a, env: [{name: "\${KEY}", value: "\${home}"}]}`;
  const { stderr } = await runWindlass('apply -f -', api.env, file);
  expect(stderr).toMatch(/^warning: .*add --set home=VALUE/);
  expect(stderr).toMatch(/add --set KEY=VALUE.\n$/);
});

it('deletes nothing if the cluster would reject one deletion', async () => {
  const api = await standIn((url) => {
    if (!url.includes('dryRun')) return found();
    return url.includes('/a?') ? dryRun({ code: 'refused-by-kubernetes' }) : dryRun();
  });
  const file = 'items: [{deployment: a}, {deployment: b}]';
  const { stderr } = await runWindlass('delete -f - --yes --no-wait', api.env, file);
  expect(stderr).toContain('item 1 (deployment a): The change would be rejected');
  const deletions = api.calls.filter(({ method }) => method === 'DELETE');
  expect(deletions.map(({ url }) => url?.endsWith('?dryRun=server'))).toEqual([true, true]);
});

it('keeps a database if the deletion of a deployment fails, even with --no-wait', async () => {
  const deletion = { ...request, operation: 'DELETE' };
  const database = { id: 'd', name: 'orders', status: 'present', canKeepData: true, usedBy: [] };
  const api = await standIn((url) => {
    if (url.includes('/databases')) return [200, { ...database, items: [] }];
    if (url.includes('dryRun')) return dryRun();
    return [200, { ...deletion, items: [request], waited: { outcome: 'failed' } }];
  });
  const file = 'items: [{database: orders}, {deployment: web}]';
  const { stderr } = await runWindlass('delete -f - --yes --no-wait', api.env, file);
  expect(stderr).toContain('Not deleted: database orders.');
  const deletions = api.calls.filter(({ method }) => method === 'DELETE');
  expect(deletions.map(({ url }) => url).join()).not.toContain('databases');
});

it.each([
  '{deployment: web, namespace: blue}',
  '{deployment: web.blue}',
  '{deployment: deploy/web.blue, namespace: red}',
  '{database: orders, namespace: blue}',
  '{database: orders.blue}',
])('keeps %s out of blue, however red was chosen', async (document) => {
  const { url, env, folder, calls } = await standIn([[404, {}]]);
  mkdirSync(join(folder.path, 'windlass'));
  const contexts = [{ name: 'team', url, namespace: 'red' }];
  writeFileSync(join(folder.path, 'windlass/config.yaml'), JSON.stringify({ contexts }));
  const file = `items: [{deployment: harmless}, ${document}]`;
  for (const command of ['apply -f -', 'apply -f - --dry-run', 'delete -f - --yes']) {
    const results = [
      await runWindlass(`${command} -n red`, env, file),
      await runWindlass(command, { ...env, WINDLASS_NAMESPACE: 'red' }, file),
      await runWindlass(command, { XDG_CONFIG_HOME: folder.path }, file),
    ];
    const rejected = { code: 2, stderr: expect.stringContaining(`"blue" doesn't match`) };
    expect(results).toMatchObject([rejected, rejected, rejected]);
  }
  expect(calls).toHaveLength(0);
});

it("doesn't delete in another namespace than the document's field shows", async () => {
  const { env, calls } = await standIn([[404, {}]]);
  const file = '{deployment: web.blue, namespace: red}';
  expect(await runWindlass('delete -f - --yes', env, file)).toMatchObject({ code: 2 });
  expect(calls).toHaveLength(0);
});

it.each([
  ['upload.yaml', 'Git ignores'],
  ['link.yaml', 'Git ignores'],
  ['to-private', 'Git ignores'],
  ['to-outside/', 'is outside'],
  ['to-outside/web.yaml', 'is outside'],
  // The user has named these.
  ['private/web.yaml', null],
  ['private', null],
])('checks where %s leads before it sends anything', async (path, problem) => {
  const api = await standIn([fileDryRun([])]);
  const script = `git init repo && cd repo && echo /private > .gitignore
    mkdir private ../outside && echo 'deployment: web' | tee private/web.yaml ../outside/web.yaml
    echo '{deployment: web, files: [{path: /a, from: private/web.yaml}]}' > upload.yaml
    ln -s private/web.yaml link.yaml && ln -s private to-private && ln -s ../outside to-outside`;
  await runExample(script, { cwd: api.folder.path, env: {} });
  const env = { ...api.env, PATH: plainEnv()['PATH'] };
  const line = `apply --dry-run -f ${api.folder.path}/repo/${path}`;
  const result = await runWindlass(line, env);
  expect(result.stderr).toMatch(problem ?? /^$/);
  expect(api.calls.length > 0).toBe(problem === null);
  const trusted = await runWindlass(`${line} --files-root ${api.folder.path}`, env);
  expect(trusted).toMatchObject({ code: 0 });
});
