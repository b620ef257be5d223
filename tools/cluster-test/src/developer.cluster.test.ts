/**
 * A team member follows "From Compose to a URL" and the guides that continue it, behind Traefik.
 * Only the admin's steps use kubectl. The tests build on each other.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { eventually, succeed, testAuthority } from '@windlass/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import * as addOns from './add-ons.ts';
import { installOperator } from './cloudnative-pg.ts';
import { apply, createNamespace, kubectl } from './cluster.ts';
import { findPrimary } from './database-objects.ts';
import { installPlatform, readDocumentedValues } from './install.ts';
import { createLaptop } from './laptop.ts';
import { provideShopImage } from './podman.ts';
import { images, root, settings } from './settings.ts';

const [apiHost, shopHost] = ['windlass.example.com', 'shop.example.com'];
/** Only the HTTPRoute has it, so that a stale Ingress can't respond. */
const gatewayHost = 'gateway.example.com';
const slowly = { timeout: 180_000, interval: 2_000 };
/** Longer than the longest default timeout of Traefik, which is three minutes. */
const idleMs = 190_000;
const authority = await testAuthority('Example CA');
const dns = new Map<string, string>();
const laptop = await createLaptop(authority.certificate, dns);
let repository = '';
let removeOperator: (() => Promise<void>) | undefined;
let terminal: ReturnType<typeof laptop.start>;
let idleSinceMs = 0;

beforeAll(async () => {
  repository = await provideShopImage();
  removeOperator = await installOperator();
  dns.set(apiHost, await addOns.installTraefik());
  await createNamespace('windlass');
  const { certificate, key } = await authority.issue(apiHost, [apiHost, gatewayHost]);
  const token = randomUUID();
  await createSecret('windlass-tls', { 'tls.crt': certificate, 'tls.key': key });
  await createSecret('metrics', { token });
  const notes = await install(readDocumentedValues('className').api.ingress);
  laptop.write('token.txt', await succeed('bash', ['-c', capture(notes, /(.*token ada.*)\|/)]));
  await addOns.installAlerting(token);
});

afterAll(async () => {
  laptop[Symbol.dispose]();
  if (!settings.keep) await Promise.all([addOns.removeAddOns(), removeOperator?.()]);
});

it('installs the command line from the API, and logs in', async () => {
  const login = `${findScript('windlass login')} --token-stdin < token.txt`;
  await expect.poll(() => laptop.succeed(login), slowly).toMatch(/teams +shop/);
  expect(await laptop.succeed('realpath "$(command -v windlass)"')).toContain(laptop.home);
});

it('finds this guide and the file format in the help', async () => {
  const pages = await laptop.succeed(`curl $(windlass --help | grep -o 'https://${apiHost}/.*')`);
  expect(pages).toMatch(/From Compose to a URL<\/h1>.*File format<\/h1>/s);
});

it('imports a dump', async () => {
  // In place of Compose's database, which is one migration behind.
  const old = ['-n', 'windlass', 'exec', 'postgres-0', '--', 'env', 'PGDATABASE=postgres'];
  const sql = `${read('examples/shop/migrations/001-orders.sql')}
    CREATE TABLE migrations AS SELECT '001-orders.sql' AS name;
    INSERT INTO orders (shipped_at) VALUES (now()), (now()), (now());`;
  await kubectl(...old, 'psql', '-Uwindlass', '-c', sql);
  const dump = capture(findBlock('pg_dump'), /(pg_dump .*) >/).replace('postgres', 'windlass');
  laptop.write('shop.sql', await kubectl(...old, ...dump.split(' ')));
  expect(await follow('db create')).toContain('COPY 3');
});

it('deploys the file', async () => {
  laptop.write('windlass.yaml', findBlock('# windlass.yaml'));
  laptop.write('shop.toml', read('examples/shop/shop.toml'));
  laptop.write('.env', 'API_KEY=sesame\n');
  expect((await follow('--from-env-file')).match(/is healthy/g)).toHaveLength(2);
});

it('serves the shop at its domain, over HTTPS', async () => {
  const target = /^DNS target +(\d\S+)/m;
  dns.set(
    shopHost,
    await eventually(async () => capture(await follow('get deployment web'), target)),
  );
  const { certificate, key } = await authority.issue(shopHost, [shopHost]);
  laptop.write('tls.crt', certificate);
  laptop.write('tls.key', key);
  // This cluster has no issuer.
  await laptop.succeed(findBlock('tls.crt', 'deployments/certificates'));
  const field = capture(findBlock('tlsSecret', 'deployments/certificates'), /(tlsSecret: \S+)/);
  edit('windlass.yaml', /ingress: \{/, `ingress: { ${field},`);
  await follow('--from-env-file');
  expect(await follow('get deployment web')).toMatch(/^Certificate +valid .*\d{4}-\d\d-\d\d/m);
  await expect.poll(() => follow('curl https'), slowly).toContain(findBlock('3 shipped'));

  await laptop.succeed(
    `curl -fX POST -H 'Authorization: Bearer sesame' https://${shopHost}/orders`,
  );
  await expect.poll(() => follow('curl https'), slowly).toContain('4 orders, 4 shipped');
});

it('redirects plain HTTP to HTTPS', async () => {
  const output = await curlDirectly(shopHost, '/cart?a=1', "-w '%{http_code} %{redirect_url}'");
  expect(output).toContain(`301 https://${shopHost}/cart?a=1`);
});

it('lets an HTTP-01 challenge through the redirect, before the host has a certificate', async () => {
  const [host, path] = [`new.${shopHost}`, '/.well-known/acme-challenge/token'];
  const backend = { service: { name: 'web', port: { number: 8080 } } };
  // Like the Ingress of cert-manager's solver, it has no `tls`.
  await apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { namespace: 'shop', name: 'solver' },
    spec: {
      ingressClassName: 'traefik',
      rules: [{ host, http: { paths: [{ path, pathType: 'Exact', backend }] } }],
    },
  });
  const validate = () => curlDirectly(host, path, '--location --insecure');
  // The shop stands in for the solver. Traefik's own response would be "404 page not found".
  await expect.poll(validate, slowly).toBe('Not found\n');
  await kubectl('-n', 'shop', 'delete', 'ingress', 'solver');
});

it('deploys a change from the pipeline', async () => {
  using runner = await createLaptop(authority.certificate, dns);
  edit('shop.toml', /Windlass/, 'new');
  for (const file of ['windlass.yaml', 'shop.toml', 'token.txt'])
    runner.write(file, laptop.read(file));
  const { env, jobs } = parse(findBlock('runs-on', 'deployments/pipelines'));
  const steps: readonly { run?: string }[] = jobs.deploy.steps;
  const commands = steps.map(({ run = '' }) => run).filter((run) => !run.includes('docker '));
  const variables = `WINDLASS_URL=${env.WINDLASS_URL} WINDLASS_TOKEN=$(cat token.txt) GITHUB_SHA=1.0`;
  await runner.succeed([`export ${variables}`, ...commands].join('\n'));
  await expect.poll(() => follow('curl https'), slowly).toContain('The new shop');
});

it('opens a shell with a terminal', async () => {
  expect(await follow('windlass exec')).toMatch(/Listening on port 8080.*MEMORY.*Europe\/Berlin/s);
  terminal = laptop.start("script -qec 'stty rows 31 cols 97; windlass exec web' /dev/null");
  await expect.poll(() => terminal.output, slowly).toContain('$ ');
  terminal.child.stdin.write('until stty size | grep 97; do sleep 1; done\n');
  await expect.poll(() => terminal.output, slowly).toContain('31 97');
  idleSinceMs = performance.now();
});

it('passes on the end of the input, both outputs and the exit code', async () => {
  const command = "echo hello | windlass exec web -i -- sh -c 'wc -c; echo oops >&2; exit 42'";
  expect(await laptop.run(command)).toEqual({ exitCode: 42, stdout: '6\n', stderr: 'oops\n' });
});

it('delivers 30 MB to a slow reader', async () => {
  const reader = 'for _ in $(seq 300); do head -c 100000; sleep 0.06; done | wc -c';
  const command = `windlass exec web -- head -c 30000000 /dev/urandom | ${reader}`;
  expect(Number(await laptop.succeed(command))).toBe(30_000_000);
});

it('says that an image has no shell', async () => {
  const env = [{ name: 'PATH', value: '/nowhere' }];
  const bare = { deployment: 'bare', image: images.busybox, command: ['/bin/sleep', '999'], env };
  await laptop.succeed(`echo '${JSON.stringify(bare)}' | windlass apply -f -`);
  await expect(laptop.succeed('windlass exec bare')).rejects.toThrow('has no program "sh"');
  await laptop.succeed('windlass delete bare --yes --no-wait');
});

it("passes on a server's close through a tunnel", async () => {
  const port = await openTunnel('windlass port-forward web 0:8080');
  const request = String.raw`exec 3<>/dev/tcp/127.0.0.1/${port}; printf 'GET / HTTP/1.0\r\n\r\n' >&3`;
  expect(await laptop.succeed(`${request}; timeout 60 cat <&3`)).toContain('4 orders');
});

it('shows the same usage as kubectl top', async () => {
  await addOns.installMetricsServer();
  const compare = async () => {
    const row = capture(await laptop.succeed('windlass get pods web'), /^(web.* Running .*)/m);
    const top = await kubectl('-n', 'shop', 'top', 'pod', capture(row, /(\S+)/));
    // They round differently.
    for (const unit of [/ (\d+)m /, / (\d+)Mi/])
      expect(Math.abs(Number(capture(row, unit)) - Number(capture(top, unit)))).toBeLessThan(2);
    return row;
  };
  await expect.poll(compare, slowly).toMatch(/\d+Mi \/ 256Mi/);
});

it("alerts the team when its worker crashes, until it's rolled back", async () => {
  const before = (await addOns.listNotifications()).length;
  const findLatest = async () =>
    (await addOns.listNotifications())
      .slice(before)
      .findLast(
        ({ commonLabels: { name, severity } }) => name === 'worker.shop' && severity === 'critical',
      );
  // With Recreate, no pod of the old version keeps working.
  edit('windlass.yaml', /\[bin\/work\]/, '[node, bin/typo]\n    strategy: { type: Recreate }');
  await expect(follow('--from-env-file')).rejects.toThrow('exited with 1');
  const alert = {
    receiver: 'shop',
    commonLabels: { alertname: 'WindlassResourceCritical', namespace: 'shop', team: 'shop' },
    commonAnnotations: { console_url: `https://${apiHost}/console/deployments/worker.shop` },
  };
  await expect.poll(findLatest, slowly).toMatchObject({ ...alert, status: 'firing' });

  // `why` exits with 1 if it finds a problem.
  const commands = findBlock('windlass why', 'deployments/crashes').replaceAll('cart', 'worker');
  const output = await laptop.succeed(`set +e\n${commands}`);
  expect(output).toMatch(/bin\/typo.*is healthy/s);
  await expect.poll(findLatest, slowly).toMatchObject({ ...alert, status: 'resolved' });
});

it('dumps and restores the database', async () => {
  const count = await laptop.succeed(`
    windlass db shell orders --client pg_dump -- --format=custom --table=orders > orders.dump
    windlass db shell orders -- -qc 'DROP TABLE orders'
    windlass db shell orders --client pg_restore -- --jobs=2 orders.dump
    windlass db shell orders -- -Atc 'SELECT count(*) FROM orders'`);
  expect(count).toBe('4\n');
});

it('keeps a tunnel to the primary through a failover', async () => {
  await laptop.succeed('windlass db scale orders --replicas 2 --synchronous=false');
  const port = await openTunnel('windlass db port-forward orders 0');
  const login = JSON.parse(await laptop.succeed('windlass get credentials orders -o json'));
  const url = `postgres://${login.username}:${login.password}@127.0.0.1:${port}/app`;
  const write = () => laptop.succeed(`psql ${url} -c 'INSERT INTO orders DEFAULT VALUES'`);
  await write();
  const primary = await findPrimary('orders.shop');
  await kubectl('-n', 'shop', 'delete', primary, '--grace-period=1');
  await expect.poll(() => findPrimary('orders.shop'), slowly).not.toBe(primary);
  await expect.poll(write, slowly).toContain('INSERT 0 1');
});

it('has kept the idle shell open', async () => {
  await eventually(() => performance.now() > idleSinceMs + idleMs, { deadlineMs: 2 * idleMs });
  terminal.child.stdin.write('exit 7\n');
  await eventually(() => terminal.child.exitCode !== null && terminal.child.stdout.closed);
  expect(terminal.output).toMatch(/exit 7\s*$/);
  expect(terminal.child.exitCode).toBe(7);
});

it.skipIf(!settings.gatewayCrds)('serves the API through an HTTPRoute (GATEWAY_CRDS)', async () => {
  dns.set(gatewayHost, required(dns.get(apiHost), "Traefik's address"));
  await install({
    enabled: true,
    hosts: [apiHost, gatewayHost],
    parentRefs: [await addOns.createGateway('windlass-tls')],
  });
  expect(await kubectl('-n', 'windlass', 'get', 'ingresses')).toBe('');
  const command = `WINDLASS_URL=https://${gatewayHost} WINDLASS_TOKEN=$(cat token.txt) windlass exec web -- echo hello`;
  await expect.poll(() => laptop.succeed(command), slowly).toBe('hello\n');
  await laptop.succeed(`npm install --global https://${gatewayHost}/cli.tgz`);
  expect(await laptop.succeed(`curl https://${gatewayHost}/metrics`)).toBe('404 page not found\n');
});

/** Also upgrades. Returns Helm's notes. */
function install(ingress: object): Promise<string> {
  return installPlatform(
    readDocumentedValues('accounts'),
    `--set-json=api.ingress=${JSON.stringify(ingress)}`,
    '--set-json=api.secrets.METRICS_TOKEN={"secret":"metrics","key":"token"}',
    '--set=worker.settings.INGRESS_CLASS=traefik',
  );
}

function createSecret(name: string, stringData: object): Promise<void> {
  const metadata = { namespace: 'windlass', name };
  return apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData });
}

/** The first code block that contains the text. Only the image's repository is replaced. */
function findBlock(text: string, page = 'getting-started/from-compose'): string {
  const guide = read(`docs/${page}.md`);
  const blocks = guide.match(/(?<=^```\w+\n).*?(?=\n```)/gms);
  const block = blocks?.find((each) => each.includes(text));
  return required(block, `a block with "${text}"`).replaceAll('ghcr.io/acme/shop', repository);
}

/** A block of the main guide, after the variables that its reader has set. */
function findScript(text: string): string {
  return `${findBlock('export SERVER')}\n${findBlock(text)}`;
}

function follow(text: string): Promise<string> {
  return laptop.succeed(findScript(text));
}

/** Starts with plain HTTP, which the laptop's proxy doesn't forward. */
function curlDirectly(host: string, path: string, options: string): Promise<string> {
  const route = `--noproxy '*' --connect-to ::${dns.get(apiHost)}:`;
  return laptop.succeed(`curl ${route} ${options} 'http://${host}${path}'`);
}

/** Returns its local port. */
function openTunnel(command: string): Promise<string> {
  const tunnel = laptop.start(command);
  return eventually(() => capture(tunnel.output, /Forwarding 127\.0\.0\.1:(\d+) /));
}

function edit(file: string, before: RegExp, after: string): void {
  laptop.write(file, laptop.read(file).replace(before, after));
}

function capture(text: string, pattern: RegExp): string {
  return required(pattern.exec(text)?.[1], `${pattern} in:\n${text}`);
}

function read(file: string): string {
  return readFileSync(join(root, file), 'utf8');
}
