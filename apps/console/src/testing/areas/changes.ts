import { bodyOf } from '@windlass/api-client';
import { eventually } from '@windlass/testkit';
import type { Locator, Page } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { byKeyboard, byPointer, findDefects, loaded, sees, seesSoon } from '../browser.ts';
import { type Area, button, confirm, link, open, stack } from '../context.ts';
import { untilState } from '../failures.ts';
import { waitOptions } from '../stack.ts';

/** The namespace of erin's team. Only teams have secrets and hosts. */
const getTeam = () => `${stack.cluster.namespace}-team`;

async function createTeam() {
  const metadata = {
    name: getTeam(),
    labels: { 'windlass.dev/team': 'vault' },
    annotations: {
      'windlass.dev/users': 'erin',
      'windlass.dev/responder-users': 'ken',
      'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy',
      'windlass.dev/hosts': '*.vault.example.com',
    },
  };
  await stack.kubectl(
    'apply -f -',
    JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata }),
  );
  const path = { namespace: getTeam() };
  await eventually(
    () => stack.client.GET('/api/v1/secrets/{namespace}', { params: { path } }),
    waitOptions,
  );
}

async function readRequest(identifier: string) {
  const params = { query: { identifier } };
  return (await bodyOf(stack.client.GET('/api/v1/deployments/requests', { params }))).items[0];
}

async function choose(page: Page, item: string) {
  await button(page, 'More actions').click();
  await page.getByRole('menuitem', { name: item }).click();
}

const field = (page: Page, label: string) =>
  page.getByRole('dialog').getByLabel(label, { exact: true });

function paste(input: Locator, text: string) {
  return input.evaluate((element, content) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData('text/plain', content);
    element.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
  }, text);
}

/** Confirms the dialog once its preview shows this, and waits until it has closed. */
async function submit(page: Page, preview: RegExp, verb: string, press = byPointer) {
  await sees(page.getByRole('dialog'), preview);
  await confirm(press, page, verb);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** With a probe, a rollout is healthy at once. */
const readinessProbe = { tcpSocket: { port: 80 } };

export const changes: Area = {
  prepare: () =>
    Promise.all([
      createTeam(),
      ...['shared', 'edited'].map((name) =>
        stack.client.putDeployment(name, {
          image: `shop/${name}:1`,
          readinessProbe,
          env: [{ name: 'OLD', value: '1' }],
        }),
      ),
    ]),
  tests() {
    afterAll(() => stack.kubectl(`delete namespace ${getTeam()} --wait=false`));
    creation();
    roles();
    edits();
    secrets();
    it('does not undo a change that was made while the dialog was open', async () => {
      await untilState(stack, 'shared', 'healthy');
      const page = await open('deployments/shared');
      await choose(page, 'Pause');
      await sees(page.getByRole('dialog'), /would accept/);
      await stack.client.putDeployment('shared', { image: 'shop/shared:2' });
      await button(page.getByRole('dialog'), 'Pause').click();
      await sees(page.getByRole('dialog'), /changed in the meantime/);
      const params = { path: { id: 'shared' } };
      const history = await bodyOf(
        stack.client.GET('/api/v1/deployments/{id}/history', { params }),
      );
      expect(history.items).toHaveLength(2);
    });
    it('keeps edits after Escape, and asks before they undo a concurrent change', async () => {
      const page = await open('deployments/shared?tab=environment');
      const dialog = page.getByRole('dialog');
      await button(page, 'Edit variables').click();
      await field(page, 'Name of variable 1').fill('MINE');
      await page.keyboard.press('Escape');
      await sees(dialog, /would accept.*close the dialog again/s);
      const env = [{ name: 'THEIRS', value: '1' }];
      await stack.client.putDeployment('shared', { image: 'shop/shared:2', env });
      await button(dialog, 'Save and deploy').click();
      await sees(dialog, /was saved while you were editing.*env\.THEIRS.*would accept/s);
      expect(await button(dialog, 'Save and deploy').isDisabled()).toBe(true);
      await dialog.getByRole('button', { name: 'Start again' }).click();
      expect(await field(page, 'Name of variable 1').inputValue()).toBe('THEIRS');
    });
  },
};

function roles(): void {
  it('lets a responder restart, names the roles for the rest, and is denied nothing', async () => {
    const id = `guarded.${getTeam()}`;
    await stack.client.putDeployment(id, { image: 'shop/guarded:1', readinessProbe });
    const database = `ledger.${getTeam()}`;
    const spec = { engine: 'postgres', backupSchedule: null } as const;
    const { operations } = await stack.client.putDatabase(database, spec);
    const page = await open('cli', 'ken');
    const denied: string[] = [];
    page.on('response', (response) => {
      if (response.status() === 403) denied.push(response.url());
    });
    const visit = async (path: string) => {
      await page.goto(`${stack.api.url}/console/${path}`);
      await loaded(page);
    };
    const expectDisabled = async (name: string) =>
      expect(await button(page, name).isDisabled()).toBe(true);
    for (const path of ['', 'streams', 'locks', 'secrets']) await visit(path);
    await expectDisabled('New secret needs deployer');
    for (const each of operations) await stack.client.waitForOperation(each.id, waitOptions);
    await visit(`databases/${database}`);
    await expectDisabled('Show credentials needs owner');

    await untilState(stack, id, 'healthy');
    await visit(`deployments/${id}`);
    await sees(page, /Your role: responder/);
    await expectDisabled('Deploy image needs deployer');
    await button(page, 'More actions').click();
    await page.getByRole('menuitem', { name: 'Delete needs owner' }).press('Enter');
    expect(await findDefects(page)).toEqual([]);
    expect(await page.getByRole('dialog').count()).toBe(0);
    await page.keyboard.press('Escape');
    await button(page, 'Restart').click();
    await submit(page, /would accept/, 'Restart');
    expect(denied).toEqual([]);
    // It would be reported as missing once the team's namespace is deleted.
    const params = { path: { id: database }, query: { data: 'delete' } } as const;
    const { operation } = await bodyOf(stack.client.DELETE('/api/v1/databases/{id}', { params }));
    await stack.client.waitForOperation(operation.id, waitOptions);
  });
}

function creation(): void {
  it('creates a deployment from the form and its YAML, but never overwrites one', async () => {
    const page = await open('deployments', 'erin');
    const dialog = page.getByRole('dialog');
    const begin = async () => {
      await button(page, 'New deployment').click();
      await field(page, 'Name').fill('made');
      await field(page, 'Namespace').selectOption(getTeam());
      await field(page, 'Image').fill('shop/made:1');
    };
    await begin();
    await field(page, 'Port').fill('80');
    await field(page, 'Host').fill('made.example.org');
    await sees(dialog, /Correct the marked fields/);
    expect(await field(page, 'Host').getAttribute('aria-invalid')).toBe('true');
    await field(page, 'Host').fill('made.vault.example.com');
    await paste(field(page, 'Name of variable 1'), '# comment\nMODE="a b"\n');
    await dialog.getByText('YAML', { exact: true }).click();
    const yaml = dialog.getByRole('textbox', { name: 'YAML' });
    await yaml.fill(`${await yaml.inputValue()}readinessProbe: {tcpSocket: {port: 80}}`);
    await submit(page, /readinessProbe.*would accept/s, 'Create');
    await link(page.getByRole('navigation'), 'Deployments').click();
    await sees(page.getByRole('status'), /Create made\s+Revision 1 of made is healthy/);
    expect((await readRequest(`made.${getTeam()}`))?.spec).toMatchObject({
      image: 'shop/made:1',
      ingress: { host: 'made.vault.example.com' },
      env: [{ name: 'MODE', value: 'a b' }],
      readinessProbe,
    });

    await begin();
    await sees(dialog, /taken by an existing deployment/);
    expect(await button(dialog, 'Create').isDisabled()).toBe(true);
    await field(page, 'Name').fill('Made_1');
    await sees(dialog, /lowercase.*Correct the marked fields/s);
  });

  it('accepts only the risk that it has shown', async () => {
    const page = await open(`deployments/made.${getTeam()}`, 'erin');
    await choose(page, 'Edit YAML');
    const yaml = page.getByRole('textbox', { name: 'YAML' });
    await yaml.fill((await yaml.inputValue()).replace('made.vault', 'other.vault'));
    await page.getByLabel('Accept the risk').check();
    const [request] = await Promise.all([
      page.waitForRequest(/acceptRisk=/),
      submit(page, /no longer serves made\.vault/, 'Apply'),
    ]);
    expect(new URL(request.url()).searchParams.get('acceptRisk')).toBe('host-swap');
  });
}

function edits(): void {
  it('deploys an image, edits variables, runs a command, reports a failure, and deletes', async () => {
    await untilState(stack, 'edited', 'healthy');
    const page = await open('deployments/edited?tab=environment');
    // The log has a status of its own.
    const status = page.locator('.notices');
    await button(page, 'Edit variables').click();
    await field(page, 'Name of variable 1').fill('NEW');
    await submit(page, /env\.NEW.*would accept/s, 'Save and deploy');
    await sees(status, /Revision 2 of edited is healthy/);

    const slowResponse = Promise.withResolvers<void>();
    await page.route(/deployments\/requests\?/, async (route) => {
      await slowResponse.promise;
      await route.fallback();
    });
    await byKeyboard(button(page, 'Deploy image'));
    expect(await field(page, 'Image').isEditable()).toBe(false);
    slowResponse.resolve();
    await field(page, 'Image').fill('shop/edited:2');
    await submit(page, /edited:1.*edited:2.*would accept/s, 'Deploy', byKeyboard);
    await sees(status, /Revision 3 of edited is healthy/);
    expect((await readRequest('edited'))?.spec).toMatchObject({
      image: 'shop/edited:2',
      env: [{ name: 'NEW', value: '1' }],
    });

    await choose(page, 'Run a command');
    await field(page, 'Command').fill(`echo 'a b'`);
    await submit(page, /starts a new pod/, 'Run');
    await page.waitForURL(/tab=logs&run=/);
    await sees(page.getByRole('group', { name: 'Result' }), /Pending|Running|Succeeded/);
    const run = new URL(page.url()).searchParams.get('run');
    expect(await stack.kubectl(`get job ${run} -o jsonpath={..containers[0]}`)).toContain(
      '"echo","a b"',
    );

    await choose(page, 'Edit YAML');
    const yaml = page.getByRole('textbox', { name: 'YAML' });
    const stuck = 'nodeSelector: {disk: none}\nprogressDeadlineSeconds: 1';
    await yaml.fill((await yaml.inputValue()).replace(/^progressDeadline.*\n/m, '') + stuck);
    await submit(page, /nodeSelector.*would accept/s, 'Apply');
    await sees(status, /Revision 4 of edited failed: \w.*View details/s);

    await choose(page, 'Delete');
    await field(page, 'Type edited to confirm').fill('edited');
    await submit(page, /would accept/, 'Delete');
    await sees(status, /The deployment is deleted/);
    expect(await readRequest('edited')).toMatchObject({ type: 'DELETE', status: 'SUCCESS' });
  });
}

function secrets(): void {
  it('sets, changes and deletes a secret, restarts its users, and never shows a value', async () => {
    const page = await open('secrets', 'erin');
    const urls: string[] = [];
    page.on('request', (request) => urls.push(request.url()));
    const read = () =>
      stack.kubectl(`get secret shop -n ${getTeam()} --ignore-not-found -o jsonpath={.data}`);
    await button(page, 'New secret').click();
    await field(page, 'Name').fill('raced');
    await paste(field(page, 'Name of key 1'), 'A=hunter2\nB=hunter3\nC="kept\nwhole"');
    await stack.client.PATCH('/api/v1/secrets/{namespace}/{name}', {
      params: { path: { namespace: getTeam(), name: 'raced' } },
      body: { values: { A: 'theirs' } },
    });
    await button(page.getByRole('dialog'), 'Save').click();
    await sees(page.getByRole('dialog'), /The secret raced already exists/);
    await field(page, 'Name').fill('shop');
    await submit(page, /^(?!.*hunter).*A, B, C.*--from-env-file/s, 'Save');

    const id = `user.${getTeam()}`;
    const { request } = await stack.client.putDeployment(id, {
      image: 'shop/user:1',
      readinessProbe,
      envFrom: [{ secretRef: { name: 'shop' } }],
    });
    await stack.client.waitForRequest(request.id);
    await seesSoon(page.getByRole('table'), /shop\s+A\s+B\s+C\s+user/);
    await button(page, 'Edit shop').click();
    await field(page, 'Value of key 1').fill('hunter4');
    await button(page, 'Remove B').click();
    await submit(
      page,
      /^(?!.*hunter).*Sets\s+A\s+Removes\s+B\s+Restarts\s+user/s,
      'Save and restart',
    );
    await sees(page.getByRole('status'), /Revision 2 of user is healthy/);
    expect(JSON.parse(await read())).toEqual({ A: btoa('hunter4'), C: btoa('kept\nwhole') });
    const stored = await page.evaluate(() => JSON.stringify([localStorage, sessionStorage]));
    expect([...urls, stored, await page.content()].join()).not.toContain('hunter');

    await stack.client.DELETE('/api/v1/deployments/{id}', { params: { path: { id } } });
    await button(page, 'Delete shop').click();
    await field(page, 'Type shop to confirm').fill('shop');
    await submit(page, /no copy/, 'Delete');
    expect(await read()).toBe('');
  });
}
