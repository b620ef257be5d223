/** The cases of advice.slow.test.ts for deployments. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, testAuthority } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { runWindlass } from '../run.ts';
import {
  createDatabase,
  deploy,
  doomed,
  folder,
  follow,
  followWhy,
  kubectl,
  lostInstallation,
  run,
  shop,
  sql,
  start,
  succeed,
  url,
  waitOptions,
  why,
} from './stack.ts';

export function testDeploymentAdvice(): void {
  // The jobs come first, because they mostly wait for the worker's periodic check.
  it('reports a failed job until a run succeeds', async () => {
    const apply = (job: string) =>
      succeed(
        'ada',
        `apply -f - -n ${shop}`,
        `{deployment: cron, image: "a:1", replicas: 0, jobs: [{name: nightly, ${job}}]}`,
      );
    await apply('schedule: "@every 2s", command: [exit, "3"]');
    await why('ada', 'cron', /job nightly failed.*exited with code 3/s);
    await apply('schedule: "@yearly", command: ["true"]');
    const recheck = (expected: RegExp) =>
      eventually(async () => {
        expect(await run('ada', 'get jobs cron')).toMatch(expected);
      }, waitOptions);
    await recheck(/@yearly +scheduled .*exited with code 3/);
    expect(await run('ada', 'status')).toContain('job nightly failed');
    expect(await followWhy('cron', /job nightly failed/)).toHaveLength(2);
    await recheck(/succeeded .* cron-run-/);
    expect(await run('ada', 'status')).not.toContain('job nightly failed');
  });

  it('runs an overdue job', async () => {
    const job = { name: 'yearly', schedule: '@yearly' };
    const file = {
      deployment: 'late',
      image: 'a:1',
      replicas: 0,
      jobs: [{ ...job, command: ['true'] }],
    };
    await succeed('ada', `apply -f - -n ${shop}`, JSON.stringify(file));
    const result = { ...job, timeZone: 'UTC', state: 'overdue', nextRunAt: null, lastRun: null };
    const setUp = `UPDATE deployments SET cron_job_results = '${JSON.stringify([result])}' WHERE identifier = 'late.${shop}'`;
    expect(await followWhy('late', /yearly is overdue/, { setUp })).toHaveLength(1);
  });

  it('never deletes a deployment in another namespace', async () => {
    await deploy('web');
    await kubectl('create deployment other --image a:1');
    const moved = await run('ada', `deploy web --image a:1 -n ${doomed}`);
    expect(moved).toContain(`web in ${doomed} not found`);
    const adopted = await run('ada', `adopt ${shop}/other --as web`);
    expect(adopted).toContain('Use --as');
    expect(moved + adopted).not.toContain('delete');
    const taken = await run('ada', `adopt ${shop}/web --as second`);
    expect(taken).toContain('only an admin can do that');
    await follow('admin', taken);
  });

  it('tells outsiders and viewers why they find nothing, or can change nothing', async () => {
    await deploy('private');
    const check = async (user: string, lines: string[], text: string) => {
      for (const line of lines) {
        const { code, stderr } = await start(user, `${line} -n ${shop}`, 'deployment: private');
        expect([line, code, stderr]).toEqual([line, 3, expect.stringContaining(text)]);
      }
    };
    const changes = [
      'delete -f - -y',
      'apply -f -',
      'scale private 2',
      'deploy private --image a:2',
    ];
    const reads = ['get deployments', 'get db', 'why private', 'logs private', 'export private'];
    await check('linus', [...changes, ...reads, 'status'], `${shop} is not one of your namespaces`);
    await check('viewer', changes, `You have read-only access to ${shop}.`);
    await succeed('viewer', `export private -n ${shop}`);
  });

  it.each([1, 2])('ends a crash loop, and keeps its %d replicas', async (replicas) => {
    const name = `crash-${replicas}`;
    await deploy(name);
    const labels = 'labels: {pod-crash-loop.stage.kwok.x-k8s.io: "true"}';
    const file = `deployment: ${name}\nimage: a:2\nreplicas: ${replicas}\nminReadySeconds: 300\n${labels}`;
    await succeed('ada', `apply -f - -n ${shop} --no-wait`, file);
    await eventually(async () => {
      await sql(
        `UPDATE deployments SET health_since = now() - interval '5 min' WHERE identifier = '${name}.${shop}'`,
      );
      expect(await run('ada', `why ${name}`)).toContain('--previous');
    }, waitOptions);
    await followWhy(name, /--previous.*windlass rollback/s);
    // The rollback may not be applied yet.
    await eventually(async () => {
      const { stdout } = await start('ada', `export ${name} -o json`);
      expect(JSON.parse(stdout).items).toMatchObject([{ image: 'a:1', replicas }]);
    }, waitOptions);
  });

  it('has advice for each health, also without an earlier revision', async () => {
    await deploy('moody');
    const warning = `[{"field": "Service/moody", "message": "It has no endpoints."}]`;
    const toCritical = (fields: object) =>
      JSON.stringify([{ message: 'Requests fail.', severity: 'critical', ...fields }]);
    const certificate = { state: 'expired', sinceMs: null };
    const expired = toCritical({ field: 'Secret/a', certificate });
    const unserved = toCritical({ field: 'ingress', code: 'not-served' });
    for (const [expected, columns] of [
      [/Healthy for/, `health = 'Healthy'`],
      [/cannot pull/, `health = 'Degraded', health_reason = 'ErrImagePull'`],
      [/are not ready/, `health = 'Progressing', health_reason = 'NotReady'`],
      [/Deletion has been stuck/, `health = 'Deleting'`],
      [/Stopped for/, `health = 'Healthy', replicas = 0`],
      [/needs attention/, `warnings = '${warning}'`],
      [/certificate has expired/, `warnings = '${expired}'`],
      [/site is not served/, `warnings = '${unserved}'`],
    ] as const) {
      const setUp = `UPDATE deployments SET ${columns}, health_since = now() - interval '5 min' WHERE identifier = 'moody.${shop}'`;
      const commands = await followWhy('moody', expected, { setUp });
      expect(commands.join()).not.toContain('rollback');
    }
  });

  it('creates a missing certificate', async () => {
    const host = `${shop}.example.com`;
    const { certificate, key } = await (await testAuthority('test')).issue(host, [host]);
    writeFileSync(join(folder.path, 'tls.crt'), certificate);
    writeFileSync(join(folder.path, 'tls.key'), key);
    const exposed = { service: { ports: [{ port: 80 }] }, ingress: { host, tlsSecret: 'door' } };
    const file = JSON.stringify({ deployment: 'door', image: 'a:1', ...exposed });
    const apply = `apply -f - -n ${shop} --dry-run`;
    expect(await follow('ada', await run('ada', apply, file))).toHaveLength(1);
    await succeed('ada', apply, file);
  });

  it('sets a missing secret', async () => {
    await deploy('keyless');
    const stored = { message: 'Missing', facts: { missingSecret: { name: 'keys' } } };
    const output = await eventually(async () => {
      // The simulated pods need no Secrets, and a worker may overwrite this.
      await sql(`UPDATE deployments SET health = 'Degraded', health_reason = 'CreateContainerConfigError',
                 health_message = 'Missing', health_facts = '${JSON.stringify(stored)}'
                 WHERE identifier = 'keyless.${shop}'`);
      const text = await run('ada', 'why keyless');
      return text.includes('secret set') && text;
    }, waitOptions);
    expect(await follow('ada', String(output))).toContain(`secret set keys KEY -n ${shop}`);
  });

  it('shows the log of a failed release, and warns before a rollback past releases', async () => {
    await createDatabase('data');
    const apply = (tag: number, script: string) => {
      const pod = `image: a:${tag}\nenv: [{name: DB, database: {name: data, key: host}}]`;
      const app = `deployment: app\n${pod}\nrelease: {command: [sh, -c, "${script}"]}`;
      return run('ada', `apply -f - -n ${shop}`, `${app}\n---\ndeployment: next\n${pod}`);
    };
    expect(await apply(1, 'echo 7 > /dev/termination-log')).toMatch(/\| .*release has succeeded/s);
    await apply(2, 'echo 8 > /dev/termination-log');
    const failed = await apply(3, 'exit 3');
    expect(failed).toMatch(
      /\| .*Revision 3 of app.* failed.*3 may have changed the database data/s,
    );
    expect(failed).toMatch(/deployment next.*: still on revision 2 \(a:2\).* 3 was not applied/);
    expect(await kubectl('get deployment next -o jsonpath={..image}')).toBe('a:2');
    expect(await follow('viewer', failed)).toContainEqual(
      expect.stringContaining('logs app --run app-release-3-'),
    );
    expect(failed).toContain('No backup of data');
    expect(failed).not.toContain('get backups');
    expect(await run('ada', 'rollback app 3')).toContain('revision 3 has not succeeded');
    expect(await run('ada', 'rollback app')).toMatch(/past 1 release.*unchanged: a:2 stays/s);
    const warning = /past 2 releases.*a:1.*Revision 3 of app .*with code 3.*Revision 2 .*7 -> 8/s;
    const env = { WINDLASS_URL: url, WINDLASS_USER: 'ada' };
    const declined = await runWindlass('rollback next 1', env, '', { prompt: async () => 'n' });
    expect(declined.stderr).toMatch(warning);
    expect(declined.stderr).toContain('No backup of data');
    const { stdout } = await start('ada', 'rollback app 1 --no-wait -o json');
    const releases = [{ revision: 3 }, { revision: 2, startedAt: expect.any(String) }];
    expect(JSON.parse(stdout)).toMatchObject({ revision: 5, dataWarning: { releases } });
    await why('ada', 'app', /Revision 2 may have changed.*has not undone this: check that a:1/s);
  });

  it('explains a first release, and reports its failure although a deletion is queued', async () => {
    const file = 'deployment: first\nimage: a:1\nrelease: {command: [sleep, "600"]}';
    const applied = run('ada', `apply -f - -n ${shop}`, file);
    // Its pod has no log until it has started.
    await eventually(() => followWhy('first', /Releasing for.*--run/s), waitOptions);
    expect(await follow('ada', await run('ada', 'logs first'))).toEqual([
      `why deployment/first -n ${shop}`,
    ]);
    await succeed('ada', 'delete first --yes');
    expect(await applied).toMatch(/Revision 1 of first.* failed: The release was stopped/);
  });

  it('resumes a paused deployment, and recreates a missing one', async () => {
    await deploy('paused');
    await succeed('ada', 'pause paused');
    await followWhy('paused', /windlass resume/);
    await kubectl('delete deployment paused');
    expect(await followWhy('paused', /Missing/)).toEqual([`restart paused -n ${shop}`]);
  });

  it('does not restart an adopted deployment that was deleted', async () => {
    const create = 'create deployment cart --image a:1';
    await kubectl(create);
    await succeed('ada', `adopt ${shop}/cart --as basket`);
    await kubectl('delete deployment cart');
    expect(await why('ada', 'basket', /Missing/)).not.toContain('windlass restart');
    await kubectl(create);
    await followWhy('basket', /windlass adopt/);
  });

  it('adopts a Deployment of Helm once that is confirmed', async () => {
    await kubectl('create deployment charted --image a:1');
    await kubectl('annotate deployment charted meta.helm.sh/release-name=charted');
    expect(await follow('ada', await run('ada', `adopt ${shop}/charted`))).toEqual([
      `adopt ${shop}/charted --as charted --from helm`,
    ]);
  });

  it('replays and drops dead letters, and forgets obsolete ones', async () => {
    const names = ['replayed', 'dropped', 'obsolete'];
    await kubectl(...names.map((name) => `create deployment ${name} --image a:1`));
    for (const name of names)
      expect(await run('ada', `deploy ${name} --image a:1 --create -n ${shop}`)).toContain(
        'already exists',
      );
    await kubectl(`delete deployment ${names.join(' ')}`);
    await sql(`
      WITH failed AS (UPDATE deployment_requests SET dead_lettered = true WHERE split_part(identifier, '.', 1) IN ('${names.join("', '")}') RETURNING *)
      INSERT INTO dead_letters (id, user_id, identifier, request_id, revision, reason, attempts)
      SELECT id, user_id, identifier, id, revision, 'timeout', 5 FROM failed`);
    await followWhy('dead-letters', /3 changes failed after all retries/);
    await followWhy('replayed', /windlass replay/, { only: /^(?!drop)/ });
    await followWhy('dropped', /windlass drop/, { only: /^(?!replay)/ });
    await succeed('ada', 'delete obsolete --yes');
    expect(await run('ada', 'status')).not.toContain('after all retries');
  });

  it('lets an admin take over the deployments of a lost installation', async () => {
    const output = await why('admin', 'unknown-deployments', new RegExp(lostInstallation));
    expect(await run('ada', `adopt ${shop}/orphan`)).toContain(
      `next: windlass takeover ${lostInstallation}  # only if`,
    );
    await follow('admin', output, new RegExp(lostInstallation));
  });

  it('names CLI options instead of API fields', async () => {
    await deploy('logged');
    for (const [line, expected] of [
      ['logs logged --tail 100001', '--tail must be at most'],
      ['logs logged --pod a --all-pods', '--all-pods cannot be combined with a pod name'],
      ['scale logged 99999', '<replicas> must be at most'],
      ['restart Not_Valid', '<name> must'],
      [
        'db create x --engine postgres --backup-schedule often --storage-class A_B',
        '--storage-class must',
      ],
      ['db create x --engine postgres --config a/b=1', '--config'],
    ] as const) {
      expect(await run('ada', line)).toContain(expected);
    }
  });
}
