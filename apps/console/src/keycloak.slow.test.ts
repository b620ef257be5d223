/**
 * Follows the guides for Keycloak and oauth2-proxy, with the real programs. The commands, settings
 * and files are those of the guides. Only the addresses are replaced.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import * as kit from '@windlass/testkit';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { sees as expectText } from './testing/browser.ts';
import { expire, findLoginFile, startCli } from './testing/cli.ts';
import { button, link, open, startBrowser } from './testing/context.ts';
import { adminEnv, createKeycloakAdmin, password } from './testing/keycloak-admin.ts';
import { startKeycloak, startOauth2Proxy } from './testing/login-servers.ts';
import { buildConsole, createApp, waitOptions } from './testing/stack.ts';

const keycloakGuide = 'docs/operations/keycloak.md';
const proxyGuide = 'docs/operations/oauth2-proxy.md';
const lacksPrograms = kit.isMissing('chromium-headless-shell') || kit.lacksJava();
/** Includes Keycloak's download and first start. */
const setUpDeadlineMs = 1_200_000;

const [publicPort = 0, podPort = 0, keycloakPort = 0, otherPort = 0] = await kit.freePorts(4);
/** First an API listens here, and then the proxy, in front of the single pod. */
const url = `http://127.0.0.1:${publicPort}`;
const keycloakUrl = `http://127.0.0.1:${keycloakPort}`;
const admin = createKeycloakAdmin(keycloakUrl);
/** KWOK runs the commands of this namespace's pods on this machine, so its name is secret. */
const namespace = `shop-${randomBytes(12).toString('hex')}`;
const cleanUp = new AsyncDisposableStack();
let serverEnv: Record<string, string>;
let folder: string;
let home: string;

function replaceAddresses(text: string): string {
  return text
    .replaceAll('https://windlass.example.com', url)
    .replaceAll('https://id.example.com', keycloakUrl)
    .replace('http://windlass-api.windlass.svc', `http://127.0.0.1:${podPort}`)
    .replace('0.0.0.0:4180', `127.0.0.1:${publicPort}`);
}

function readExample(guide: string, text: string): string {
  const example = kit.shellExamples(guide).find((each) => each.includes(text));
  if (example === undefined) throw new Error(`${guide} has no example with ${text}`);
  return replaceAddresses(example).trim();
}

function readValues() {
  const guide = readFileSync(new URL(`../../../${keycloakGuide}`, import.meta.url), 'utf8');
  return parse(replaceAddresses(/```yaml\n(.*?)```/s.exec(guide)?.[1] ?? ''));
}

/** With the guide's team. Returns the path of the kubeconfig. */
async function startCluster(): Promise<string> {
  const exec = {
    apiVersion: 'kwok.x-k8s.io/v1alpha1',
    kind: 'ClusterExec',
    metadata: { name: namespace },
    spec: { selector: { matchNamespaces: [namespace] }, execs: [{ local: {} }] },
  };
  const cluster = await kit.ownServer(kit.startKubernetes, { kwokObjects: [exec], nodesCount: 1 });
  cleanUp.defer(cluster.drop);
  const { kubeconfigPath } = cluster.current();
  const { owners, deployers } = readValues().teams.shop;
  const metadata = {
    name: namespace,
    labels: { 'windlass.dev/team': 'shop' },
    annotations: {
      'windlass.dev/groups': owners.groups.join(),
      'windlass.dev/deployer-users': deployers.users.join(),
    },
  };
  const kube = kit.kubeRequester(kubeconfigPath);
  cleanUp.defer(kube.close);
  expect((await kube.send('POST', '/api/v1/namespaces', { metadata })).status).toBe(201);
  return kubeconfigPath;
}

async function setUpKeycloak(): Promise<void> {
  const script = readExample(keycloakGuide, 'kc.sh');
  const keycloak = await startKeycloak({ script, url: keycloakUrl, folder, env: adminEnv });
  cleanUp.defer(async () => void (await keycloak.kill()));
  // Keycloak may create its admin after it has begun to listen.
  await kit.eventually(() => admin.readSecret('shop-pipeline'), waitOptions);
  await admin.addUser('ada');
  await admin.addUser('grace');
  await admin.removeRoles('grace');
  await admin.addUser('service-account-windlass', { emailVerified: false });
  await admin.addGroup('club,/shop');
  await admin.addUser('mallory', { groups: ['club,/shop'] });
}

/** @param changes to the guide's entry for Keycloak */
async function startApp(name: 'api' | 'single-pod', port: number, changes: object = {}) {
  const [cluster, keycloak] = readValues().api.settings.JWT_ISSUERS;
  // The chart would add the cluster's audience.
  const issuers = [
    { ...cluster, audience: 'windlass' },
    { ...keycloak, ...changes },
  ];
  const app = createApp(name, port, { ...serverEnv, JWT_ISSUERS: JSON.stringify(issuers) });
  cleanUp.defer(app.kill);
  await app.start();
  return app;
}

async function setUp(): Promise<void> {
  folder = cleanUp.adopt(kit.temporaryFolder(), (each) => each.remove()).path;
  await Promise.all([setUpKeycloak(), buildConsole()]);
  const [postgres, nats, kubeconfigPath, stopBrowser] = await Promise.all([
    kit.testPostgres(),
    kit.testNats(),
    startCluster(),
    startBrowser(),
  ]);
  for (const stop of [postgres.drop, nats.drop, stopBrowser]) cleanUp.defer(stop);
  serverEnv = {
    AUTH_MODE: 'jwt',
    DATABASE_URL: postgres.url,
    NATS_URL: nats.url,
    NATS_SUBJECT_PREFIX: nats.prefix,
    KUBECONFIG: kubeconfigPath,
    IGNORE_MISSING_METRICS: 'true',
    IGNORE_INGRESS_ADDRESS: 'true',
    DEFAULT_MIN_READY_SECONDS: '0',
  };
  await waitForTeam((await startApp('single-pod', podPort)).url);
}

/** A ready API may not have read the team or Keycloak's keys yet. */
async function waitForTeam(apiUrl: string): Promise<void> {
  await kit.eventually(() => runPipeline(`WINDLASS_URL=${apiUrl} windlass whoami`), waitOptions);
}

async function runPipeline(command = 'windlass whoami'): Promise<string> {
  const script = readExample(keycloakGuide, 'client_credentials').replace(
    'windlass whoami',
    command,
  );
  const env = { CLIENT_SECRET: await admin.readSecret('shop-pipeline'), XDG_CONFIG_HOME: folder };
  return kit.runExample(script, { cwd: folder, env });
}

const windlass = (line: string) => startCli(home, line).done;
const readLoginCommand = (guide: string) =>
  readExample(guide, 'windlass login').replace('windlass ', '');

async function enterPassword(page: Page, user: string): Promise<void> {
  await page.locator('#username').fill(user);
  await page.locator('#password').fill(password);
  await button(page, 'Sign In').click();
}

async function openConsole(user: string): Promise<Page> {
  const page = await open(url, null);
  await enterPassword(page, user);
  return page;
}

/** There is no terminal, so a login fails if it has to ask whether to trust the API. */
async function logInWithBrowser(command: string, user: string): Promise<string> {
  const login = startCli(home, command, { BROWSER: 'true' });
  await enterPassword(await open(await login.shows(/(?<=go to:\n)\S+/), null), user);
  return login.done;
}

function withoutProxy(): void {
  beforeAll(async () => {
    const api = await startApp('api', publicPort);
    await waitForTeam(url);
    return api.kill;
  });

  it('logs in with a browser and no question, renews the token, and revokes it', async () => {
    const output = await logInWithBrowser(readLoginCommand(keycloakGuide), 'ada');
    expect(output).toMatch(/^0 .*ada@example.com \(user\)\nteams +shop\n/s);
    const file = findLoginFile(home);
    expire(file);
    expect(await windlass('whoami -o name')).toBe('0 ada@example.com\n');
    const copy = readFileSync(file, 'utf8');
    expect(await windlass('logout')).toMatch(/^0 Logged out/);
    expire(file, copy);
    expect(await windlass('whoami')).toMatch(/^3 .*Run `windlass login/s);
  });

  it('logs in with a device code, and renews it without the role offline_access', async () => {
    const login = startCli(home, readLoginCommand(keycloakGuide));
    const page = await open(await login.shows(/(?<=open )http\S+/), null);
    await page.getByRole('textbox').fill(await login.shows(/(?<=code )\S+/));
    await button(page, 'Submit').click();
    await enterPassword(page, 'grace');
    await button(page, 'Yes').click();
    expect(await login.done).toMatch(/^0 .*grace@example.com \(user\)\nteams +shop\n/s);
    expire(findLoginFile(home));
    expect(await windlass('whoami -o name')).toBe('0 grace@example.com\n');
  });

  it('signs in to the console, renews the token, and signs out', async () => {
    const page = await openConsole('grace');
    const account = button(page, 'grace@example.com, account');
    await account.waitFor();
    const renewal = page.waitForResponse((each) =>
      /refresh_token/.test(each.request().postData() ?? ''),
    );
    // Beyond 60% of the token's 5 minutes.
    await page.clock.setSystemTime(Date.now() + 181_000);
    await link(page, 'Databases').click();
    expect((await renewal).status()).toBe(200);
    await account.click();
    await page.getByRole('menuitem', { name: 'Sign out' }).click();
    await expectText(page, /You are logged out/);
  });

  it('names the setting in the CLI if offline_access is refused', async () => {
    const api = await startApp('api', otherPort, { scope: undefined });
    onTestFinished(api.kill);
    const output = await logInWithBrowser(`login ${api.url}`, 'grace');
    expect(output).toMatch(/^3 .*scope in JWT_ISSUERS.*such as "openid profile email"/s);
  });

  it('names the setting in the console if offline_access is refused', async () => {
    const page = await open(`${url}/api/v1/ping`, null);
    const json = await (await fetch(`${url}/console/settings.json`)).json();
    json.signIn.provider.scope += ' offline_access';
    await page.route('**/settings.json', (route) => route.fulfill({ json }));
    await page.goto(url, { waitUntil: 'commit' });
    await enterPassword(page, 'grace');
    await expectText(page, /Sign-in failed.*scope in JWT_ISSUERS.*offline_access/s);
  });

  it('gives a pipeline the name of its client', async () => {
    expect(await runPipeline()).toMatch(/ client:shop-pipeline \(user\)\nteams +shop\n/);
  });
}

function behindProxy(): void {
  const cookieSecret = randomBytes(16).toString('hex');
  let proxy: kit.ServerProcess | undefined;
  async function restartProxy(more: Record<string, string> = {}): Promise<void> {
    await proxy?.kill();
    const CLIENT_SECRET = await admin.readSecret('oauth2-proxy');
    const env = { CLIENT_SECRET, OAUTH2_PROXY_COOKIE_SECRET: cookieSecret, ...more };
    proxy = await startOauth2Proxy({
      script: readExample(proxyGuide, '--config'),
      url,
      folder,
      env,
    });
  }
  beforeAll(() => restartProxy());
  afterAll(() => proxy?.kill());

  it('lets only what the CLI needs through without a login', async () => {
    const reachesApi = async (path: string) => {
      const { status } = await fetch(`${url}${path}`, { redirect: 'manual' });
      return status !== 302 && status !== 401;
    };
    for (const path of ['/api/v1/login', '/cli.tgz']) expect(await reachesApi(path)).toBe(true);
    for (const path of ['/console/', '/metrics']) expect(await reachesApi(path)).toBe(false);
    expect(await startCli(home, 'whoami', { WINDLASS_URL: url }).done).toMatch(
      /^3 .*Run `windlass login.*A proxy has denied/s,
    );
  });

  it('deploys from a pipeline, keeps the CLI logged in, and relays its WebSocket', async () => {
    await runPipeline(`windlass deploy web -n ${namespace} --image web:1 --create`);
    expect(await logInWithBrowser(readLoginCommand(proxyGuide), 'ada')).toMatch(
      /^0 .*teams +shop/s,
    );
    expire(findLoginFile(home));
    expect(await windlass(`exec web -n ${namespace} -- echo hello`)).toMatch(/^0 .*hello\n/s);
  });

  it('serves the guide after the login', async () => {
    const page = await openConsole('ada');
    const [guide] = await Promise.all([page.waitForEvent('popup'), link(page, 'Guide').click()]);
    await expectText(guide, /From Compose to a URL/);
  });

  it('keeps a comma in the name of a group', async () => {
    await expectText(
      await openConsole('mallory'),
      /not a member of any team.*groups: \/club,\/shop\./s,
    );
  });

  it('rejects an unverified address, even with the name of a service account', async () => {
    await expectText(
      await openConsole('service-account-windlass'),
      /Access denied.*has not verified/s,
    );
  });

  it("doesn't let a page on a sibling host use the cookie", async () => {
    const page = await openConsole('ada');
    await button(page, 'ada@example.com, account').waitFor();
    // Another origin of the same site. Without the cookie, the proxy would respond with 401.
    const sibling = createServer((_, response) => response.end('<html></html>'));
    cleanUp.defer(() => sibling.close().closeAllConnections());
    await once(sibling.listen(otherPort, '127.0.0.1'), 'listening');
    await page.goto(`http://127.0.0.1:${otherPort}`);
    const deployment = `${url}/api/v1/deployments/web.${namespace}`;
    const socketErrors: string[] = [];
    page.on('websocket', (socket) => socket.on('socketerror', (text) => socketErrors.push(text)));
    await page.evaluate((target) => void new WebSocket(target), `${deployment}/exec?command=true`);
    await kit.eventually(() => expect(socketErrors.join()).toContain('403'), waitOptions);
    await page.setContent(`<form method="post" action="${deployment}/restart"><button>Go</button>`);
    await button(page, 'Go').click();
    await expectText(page, /Cross-site requests are not allowed/);
  });

  it('signs in to the console, and renews its session', async () => {
    const page = await openConsole('ada');
    await button(page, 'ada@example.com, account').click();
    await expectText(page.getByRole('menu'), /Signed in through a proxy/);
    // Instead of waiting for a minute.
    await restartProxy({ OAUTH2_PROXY_COOKIE_REFRESH: '1ms' });
    // The proxy measures a session's age in whole seconds.
    await kit.eventually(async () => {
      const response = await page.goto(`${url}/api/v1/me`);
      expect(await response?.headerValue('set-cookie')).toContain('_oauth2_proxy');
      expect(await response?.json()).toMatchObject({ userId: 'ada@example.com', teams: ['shop'] });
    }, waitOptions);
  });
}

describe.skipIf(lacksPrograms)('Keycloak', () => {
  beforeAll(setUp, setUpDeadlineMs);
  afterAll(() => cleanUp.disposeAsync());
  beforeEach(() => {
    const { path, remove } = kit.temporaryFolder();
    home = path;
    return remove;
  });

  describe('without a proxy', () => {
    withoutProxy();
  });
  describe.skipIf(kit.lacksMicromamba())('behind oauth2-proxy', () => {
    behindProxy();
  });
});
