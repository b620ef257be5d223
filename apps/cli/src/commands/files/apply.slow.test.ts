/** Files and contexts, against a real single pod and cluster. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createEndToEnd, type EndToEndPod } from '../../testing/end-to-end.ts';
import { runWindlass } from '../../testing/run.ts';
import { findSuggestions } from '../../testing/suggestions.ts';

const { folder, env, regions, start, stop, windlass, failing, kubectl } = createEndToEnd();
let pod: EndToEndPod;

beforeAll(async () => {
  pod = await start();
}, 300_000);
afterAll(stop);

describe.concurrent('windlass', () => {
  it('goes through contexts in order, stops at a failure, and promotes between them', async () => {
    const run = (line: string) => runWindlass(line, regions, 'deployment: geo\nimage: geo:1');
    const runJson = async (line: string) => JSON.parse((await run(`${line} -o json`)).stdout);
    for (const wrong of ['us,typo', 'us,us', 'us,', 'us,eu --no-wait', 'us --no-wait --soak 1s'])
      expect(await run(`apply -f - --context ${wrong}`)).toMatchObject({ code: 2, stdout: '' });
    expect((await runJson('apply -f - --context us,eu')).items).toMatchObject([
      { context: 'us', items: [{ changed: true, waited: { outcome: 'healthy' } }] },
      { context: 'eu', items: [{ changed: true, namespace: pod.otherNamespace }] },
    ]);
    expect(await run('deploy geo --image geo:2 --context us,down,eu --soak 0.1s')).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/Still healthy.*Completed: us. Not started: eu/s),
    });
    expect(await runJson('promote geo --from-context us --context eu')).toMatchObject({
      revision: 2,
      changed: true,
      spec: { image: 'geo:2' },
    });
    const back = `promote geo --from ${pod.otherNamespace} --to ${pod.namespace}`;
    expect((await run(back)).stdout).toContain('unchanged');
    await run('pause geo --context eu');
    expect(await run(back)).toMatchObject({ code: 3, stdout: '' });
    expect((await runJson('status --all-contexts')).items).toMatchObject([
      { context: 'us', problems: expect.any(Array) },
      { context: 'down', error: { code: 'unreachable' } },
      { context: 'eu', problems: expect.any(Array) },
    ]);
  });

  it('rolls back and stops if a container restarts during the soak', async () => {
    await windlass('deploy flaky --image flaky:1 --create');
    let stderr = '';
    const line = 'apply -f - --context us,eu --soak 1m --rollback-on-failure';
    const applying = runWindlass(line, regions, 'deployment: flaky\nimage: flaky:2', {
      stderr: (text) => void (stderr += text),
    });
    await eventually(() => expect(stderr).toContain('Soaking'), { deadlineMs: 60_000 });
    const { items } = JSON.parse(await windlass('get pods flaky -o json'));
    const { name } = items.find(({ image }: { image: string }) => image === 'flaky:2');
    const path = '/status/containerStatuses/0/restartCount';
    await kubectl(
      `patch pod ${name} --subresource=status --type=json -p '[{"op": "replace", "path": "${path}", "value": 1}]'`,
    );
    expect((await applying).code).toBe(1);
    expect(stderr).toMatch(
      /restarted during the soak.*rolled back to revision 1.*Not started: eu/s,
    );
  });

  it('applies files, and exports them again', async () => {
    const variable = '{name: PGPASSWORD, database: {name: shop, key: password}}';
    const file = `deployment: shop\nimage: a:1\nenv: [${variable}]\n---\ndatabase: shop\nengine: postgres`;
    expect(await windlass('apply -f - --dry-run', file)).toMatch(
      /^database shop would be created.*deployment shop would be created/s,
    );
    expect(await windlass('apply -f -', file)).toMatch(/^database shop: create done\ndeployment/);
    await windlass('restart shop');
    const exported = await windlass('export shop');
    expect(exported).not.toMatch(/secretKeyRef|restartedAt/);
    const unchanged = /^database shop unchanged\ndeployment shop unchanged/;
    expect(await windlass('apply -f - --dry-run', exported)).toMatch(unchanged);
    expect(await windlass('apply -f -', exported)).toMatch(unchanged);
    const files = join(folder.path, 'shop');
    mkdirSync(files);
    writeFileSync(join(files, 'shop.yml'), exported);
    writeFileSync(join(files, 'README.md'), 'not a document');
    expect(await windlass(`apply -f ${files}`)).toMatch(unchanged);
    const fromPowerShell = Buffer.from(`\ufeff${exported.replaceAll('\n', '\r\n')}`, 'utf16le');
    expect(await windlass('apply -f -', fromPowerShell)).toMatch(unchanged);
    expect(await failing('apply -f -', Buffer.from('# größer', 'latin1'))).toContain('as UTF-8');
    expect(await windlass('apply -f -', await windlass('export shop -o json'))).toMatch(unchanged);
    expect(await failing('apply -f -', 'deployment: shop\nimage: a:1\nreplcas: 1')).toMatch(
      /^2 error: stdin, document 1 \(deployment shop\): .*replcas is not a known field/s,
    );
    const misspelt = 'deployment: early\nimage: a:1\n---\ndeployment: late\nimagee: a:1';
    expect(await failing('apply -f -', misspelt)).toMatch(/^2 error: stdin, document 2/);
    expect(await failing('export early')).toMatch(/^3 /);
    expect(await windlass('why shop -o name')).toBe('database/shop\ndeployment/shop\n');
    expect(await failing('db delete shop')).toMatch(/^2 warning: .* use database shop: shop\n/);
  });

  it('finds a new database by its plain name only in its own namespace', async () => {
    const file = (name: string) => `items:
  - {database: ledger, engine: postgres}
  - deployment: audit.${pod.otherNamespace}
    image: a:1
    env: [{name: HOST, database: {name: ${name}, key: host}}]`;
    const line = 'apply -f - --dry-run';
    expect(await failing(line, file('ledger'))).toMatch(/^[23] .*write ledger\.NAMESPACE/s);
    expect(await failing(line, file(`ledger.${pod.namespace}`))).toMatch(/^0 /);
  });

  it("doesn't restore from another namespace, or from a namesake in its own", async () => {
    await windlass('apply -f - --no-wait', '{database: bills, engine: postgres}');
    const { id } = JSON.parse(await windlass('get db bills -o json'));
    const inOther = async (line: string, file?: string) =>
      (await runWindlass(line, { ...env, WINDLASS_NAMESPACE: pod.otherNamespace }, file)).stderr;
    const rejection = `must be ${pod.namespace}, as in the backup`;
    for (const source of ['bills', `bills.${pod.namespace}`, id]) {
      const file = `{database: copy, engine: postgres, restore: {database: ${source}, backup: a}}`;
      expect(await inOther('apply -f -', file)).toContain(rejection);
    }
    await inOther('apply -f - --no-wait', '{database: bills, engine: postgres}');
    expect(await inOther(`db restore bills.${pod.namespace} a copy`)).toContain(rejection);
  });

  it('applies one file to two namespaces, undoes a failed rollout, and deletes it', async () => {
    const [staging, prod] = ['staging', 'prod'].map((each) => `${pod.namespace}-${each}`);
    await kubectl(`create namespace ${staging}`);
    await kubectl(`create namespace ${prod}`);
    await kubectl(`label namespace ${staging} ${prod} windlass.dev/team=shop`);
    for (const each of [staging, prod])
      await eventually(async () => expect(await windlass('whoami')).toContain(each));
    const file = (front = '', back = '') => `
shared: &app
  image: shop:\${TAG}
  env: [{name: HOST, database: {name: stock, key: host}}]
items:
  - {database: stock, engine: postgres}
  - {deployment: front, <<: *app, ${front}}
  - {deployment: back, <<: *app, ${back}}`;
    const apply = (tag: number) => `apply -f - -n ${staging} --set TAG=${tag}`;
    for (const [back, problem] of [
      ['hostNetwork: true', 'hostNetwork'],
      ['env: [{name: A, database: {name: stock, key: pasword}}]', 'key must be one of'],
    ]) {
      expect(await failing(apply(1), file('', back))).toMatch(
        new RegExp(`^[23] error: .*item 3 \\(deployment back\\).*${problem}`, 's'),
      );
    }
    expect(await windlass(`get databases -n ${staging}`)).toBe('');
    const [output] = await Promise.all([
      windlass(apply(1), file()),
      windlass(`apply -f - -n ${prod} --set TAG=1`, file()),
    ]);
    expect(output).toContain(`deployment front in ${staging} created`);
    expect((await windlass(apply(1), file())).match(/unchanged/g)).toHaveLength(3);
    expect(await failing('restart front')).toMatch(/^2 .*several namespaces/);
    const inProd = async (line: string) =>
      (await runWindlass(line, { ...env, WINDLASS_NAMESPACE: prod })).stdout;
    expect(await inProd('get deployments')).toMatch(/^NAME.*\n((back|front) +\S+-prod .*\n){2}$/);
    expect(await inProd('get deployments -A')).toMatch(/^front +\S+-staging /m);
    expect(await inProd('get databases -A -o name')).toContain(`stock.${staging}`);
    expect(await inProd('why front -o name')).toBe(`deployment/front.${prod}\n`);
    const exported = await inProd('export front');
    expect(await windlass('apply -f -', exported)).toContain('unchanged');
    expect(await failing(`apply -f - -n ${staging}`, exported)).toMatch(/^2 .*doesn't match -n/);

    const stuck = 'nodeSelector: {pool: none}, progressDeadlineSeconds: 1';
    expect(await failing(`${apply(2)} --rollback-on-failure`, file('replicas: 2', stuck))).toMatch(
      /^1 (?!.*pods? (of revision \d+ )?(is|are) ready).*front in \S+ was rolled back to revision 1.*back in \S+ was rolled back to revision 1/s,
    );
    expect(
      (await windlass(`${apply(1)} --dry-run`, file('replicas: 1'))).match(/unchanged/g),
    ).toHaveLength(3);

    const remove = `delete -f - -n ${staging} --yes`;
    await windlass(`db protect stock -n ${staging}`);
    expect(await failing(remove, file())).toMatch(/^3 error: .*item 1.*is protected/);
    await windlass(`db unprotect stock -n ${staging}`);
    expect(await failing(remove, file())).toMatch(
      /^0 .*back.*deleted.*front.*deleted.*delete done.*is kept.*db delete stock --delete-data/s,
    );
    expect(await windlass(remove, file())).toBe('');
    expect(await windlass(`get db stock -n ${staging}`)).toContain('deleted');
    // Only production is left.
    expect(await failing('restart front')).toMatch(/^0 .*restarted/s);
    expect(await failing('delete -f - --yes', 'deployment: front')).toMatch(/^2 .*Add -n/);
    await kubectl(`delete namespace ${staging} ${prod} --wait=false`);
  });

  it.each([
    ['deployment', { image: 'shop:1' }, 'restart'],
    ['database', { engine: 'postgres' }, 'db restart'],
  ])("needs -n to change another user's %s with a plain name", async (kind, spec, restart) => {
    const namespace = pod.otherNamespace;
    const name = `adas-${kind}`;
    await fetch(`${pod.url}/api/v1/${kind}s/${name}`, {
      method: 'PUT',
      headers: { 'x-user-id': 'ada', 'content-type': 'application/json' },
      body: JSON.stringify({ ...spec, namespace }),
    });
    const file = JSON.stringify({ [kind]: name, ...spec });
    for (const line of ['apply -f -', `${restart} ${name}`, 'delete -f - --yes'])
      expect(await failing(`${line} --no-wait`, file)).toMatch(/^2 .*add -n/);
    expect(await windlass(`apply -f - -n ${namespace}`, file)).toContain(name);
  });
});

describe.concurrent('the dependants of a change', () => {
  let namespace: string;
  const run = (line: string, stdin?: string) => failing(`${line} -n ${namespace}`, stdin);
  const apply = (items: readonly object[], flags = '') =>
    run(`apply -f -${flags}`, JSON.stringify({ items }));
  const connect = (name: string) => [{ name: 'PASSWORD', database: { name, key: 'password' } }];
  /** Runs the first command that the output suggests. */
  const follow = (output: string, verb: string, stdin?: string) =>
    failing(findSuggestions(output).find(({ line }) => line.startsWith(verb))?.line ?? '', stdin);

  beforeAll(async () => {
    namespace = `${pod.namespace}-dependants`;
    await kubectl(`create namespace ${namespace}`);
    await kubectl(`label namespace ${namespace} windlass.dev/team=dependants`);
    await eventually(async () => (await windlass('whoami')).includes(namespace));
  });
  afterAll(() => kubectl(`delete namespace ${namespace} --wait=false`));

  it('stay untouched if the release for their database fails', async () => {
    const release = { command: ['sh', '-c', 'exit 3'] };
    const items = [
      { deployment: 'mailer', image: 'a:1', env: connect(`mails.${namespace}`) },
      { deployment: 'inbox', image: 'a:1', env: connect('mails'), release },
      { database: 'mails', engine: 'postgres' },
    ];
    expect(await apply(items, ' --dry-run')).toMatch(/^0 .*deployment inbox.*deployment mailer/s);
    expect(await apply(items)).toMatch(/^1 .*deployment mailer in \S+: not created/s);
    expect(await kubectl(`get deployments -n ${namespace} -o name`)).not.toContain('mailer');
  });

  it('are awaited after a rotation, and named by a halt', async () => {
    await run('secret set till KEY', 'value');
    const pods = { image: 'a:1', env: connect('sales'), strategy: { type: 'Recreate' } };
    const till = { deployment: 'till', ...pods, envFrom: [{ secretRef: { name: 'till' } }] };
    const vault = { ...till, deployment: 'vault' };
    await apply([
      { database: 'sales', engine: 'postgres' },
      till,
      vault,
      { deployment: 'totals', ...pods },
    ]);
    await kubectl(`delete secret till -n ${namespace}`);
    const refused = await run('db rotate-credentials sales');
    expect(refused).toMatch(/^3 .*totals in \S+ restarted.*not all deployments.*Secret till/s);
    expect(refused).not.toMatch(/rotate-credentials done|add --accept-risk/);
    await run('secret set till KEY --no-restart', 'value');
    expect(await follow(refused, 'restart')).toMatch(/^0 deployment till .* is healthy/);
    expect(await apply([vault])).toMatch(/^0 /);
    expect(await kubectl(`get deployment vault -n ${namespace} -o yaml`)).toContain('restarted-at');
    expect(await run('db halt sales --no-wait')).toMatch(/^0 .*warning: .*: till, totals/s);
  });

  it('keep their image if a rollback follows a change of the Service or a secret', async () => {
    const jobs = [{ name: 'report', schedule: '0 3 1 1 *', args: ['report'] }];
    const envFrom = [{ secretRef: { name: 'wiki' } }];
    const applyWiki = (image: string, port: number) =>
      apply([{ deployment: 'wiki', image, envFrom, jobs, service: { ports: [{ port }] } }]);
    await run('secret set wiki KEY', 'good');
    await applyWiki('a:1', 80);
    await applyWiki('a:2', 80);
    await applyWiki('a:2', 81);
    const afterService = await run('rollback wiki');
    expect(afterService).toMatch(/^3 .*Nothing was rolled back.*the Service/s);
    expect(await follow(afterService, 'rollback')).toMatch(/^0 /);
    await run('scale wiki 2');
    await run('secret set wiki KEY --no-restart', 'good');
    await run('restart wiki');
    expect(await run('rollback wiki --dry-run')).toMatch(/^0 .*a:2 -> a:1/s);
    await run('secret set wiki KEY --no-restart', 'bad');
    await run('restart wiki');
    const afterSecret = await run('rollback wiki --dry-run');
    expect(afterSecret).toMatch(/^3 .*Nothing was rolled back.*the secret wiki/s);
    expect(await follow(afterSecret, 'secret', 'good')).toMatch(/^0 .*restarted/s);
    expect(await run('scale wiki 0')).toMatch(/^0 .*cron jobs keep running.*report/s);
  });
});
