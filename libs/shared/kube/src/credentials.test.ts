import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import tls from 'node:tls';
import { required } from '@windlass/base';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type Access, type Credentials, openCredentials } from './credentials.ts';
import { KubeconfigError } from './kubeconfig-source.ts';

let folder: string;
let nowMs: number;
let opened: Credentials[];
const clock = { monotonicMs: () => nowMs };

beforeEach(async () => {
  folder = await mkdtemp(path.join(os.tmpdir(), 'windlass-kube-credentials-'));
  nowMs = 0;
  opened = [];
  enterPod(undefined, undefined);
});

afterEach(async () => {
  for (const credentials of opened) credentials.connections.close();
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

function enterPod(host: string | undefined, port: string | undefined): void {
  vi.stubEnv('KUBERNETES_SERVICE_HOST', host);
  vi.stubEnv('KUBERNETES_SERVICE_PORT', port);
}

type KubeconfigOverrides = {
  readonly user?: object;
  readonly cluster?: object;
  readonly contexts?: readonly string[];
  readonly current?: string;
};

async function writeConfig(
  overrides: KubeconfigOverrides = {},
  name = 'kubeconfig',
): Promise<string> {
  const contexts = overrides.contexts ?? ['one'];
  const file = path.join(folder, name);
  await writeFile(
    file,
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      clusters: contexts.map((context) => ({
        name: context,
        cluster: { server: `https://${context}.example:6443`, ...overrides.cluster },
      })),
      users: [{ name: 'user', user: overrides.user ?? { token: 'secret' } }],
      contexts: contexts.map((context) => ({
        name: context,
        context: { cluster: context, user: 'user' },
      })),
      'current-context': overrides.current ?? contexts[0],
    }),
  );
  return file;
}

async function open(kubeconfigPath: string | null, context: string | null = null) {
  const credentials = await openCredentials({ kubeconfigPath, context }, clock, folder);
  opened.push(credentials);
  return credentials;
}

async function readAuthorization(credentials: Credentials): Promise<string | undefined> {
  return (await credentials.access()).headers['Authorization'];
}

async function accessTo(server: string): Promise<Access> {
  const cluster = { server, 'insecure-skip-tls-verify': true };
  const credentials = await open(await writeConfig({ cluster }));
  return credentials.access();
}

describe('a kubeconfig', () => {
  it('returns the address and the token of the current context', async () => {
    const credentials = await open(await writeConfig());
    expect(await credentials.access()).toMatchObject({
      server: 'https://one.example:6443',
      headers: { Authorization: 'Bearer secret' },
    });
  });

  it('returns the address and the token of a named context', async () => {
    const file = await writeConfig({ contexts: ['one', 'two'] });
    expect((await (await open(file, 'two')).access()).server).toBe('https://two.example:6443');
  });

  it('accepts a path, a default port, and an IPv6 address', async () => {
    expect(await accessTo('https://rancher.example/k8s/clusters/c-1/')).toMatchObject({
      server: 'https://rancher.example/k8s/clusters/c-1',
    });
    expect(await accessTo('http://[::1]:8080')).toMatchObject({
      server: 'http://[::1]:8080',
    });
  });

  it('merges several files, and uses the first current context', async () => {
    const one = await writeConfig({ contexts: ['one'] }, 'one');
    const two = path.join(folder, 'two');
    await writeFile(
      two,
      JSON.stringify({
        clusters: [{ name: 'two', cluster: { server: 'https://two.example' } }],
        users: [{ name: 'other', user: { token: 'other' } }],
        contexts: [{ name: 'two', context: { cluster: 'two', user: 'other' } }],
        'current-context': 'two',
      }),
    );
    const both = [one, two].join(path.delimiter);
    expect((await (await open(both)).access()).server).toBe('https://one.example:6443');
    expect((await (await open(both, 'two')).access()).server).toBe('https://two.example');
  });

  it('sends a user and password as basic authentication', async () => {
    const user = { username: 'ada', password: 'lovelace' };
    expect(await readAuthorization(await open(await writeConfig({ user })))).toBe(
      'Basic YWRhOmxvdmVsYWNl',
    );
  });

  it.each([
    ['a missing file', () => path.join(folder, 'absent'), null, /can't be read/],
    ['no path', () => '', null, /is empty/],
    ['an unknown context', () => writeConfig(), 'nope', /no context "nope".*available: one/],
    ['impersonation', () => writeConfig({ user: { as: 'root' } }), null, /impersonation/],
    ['a SOCKS proxy', () => writeConfig({ cluster: { 'proxy-url': 'socks5://p' } }), null, /proxy/],
    ['neither a kubeconfig nor a pod', () => null, null, /KUBECONFIG is not set/],
    ['a context but no kubeconfig', () => null, 'one', /context "one" needs a kubeconfig/],
  ])('fails to start with %s', async (_name, file, context, message) => {
    const opening = open(await file(), context);
    await expect(opening).rejects.toThrow(KubeconfigError);
    await expect(opening).rejects.toThrow(message);
  });

  it('never shows a token in its errors', async () => {
    const user = { token: 'very-secret', 'client-certificate-data': 'bm90IGEgY2VydA==' };
    const error: unknown = await open(await writeConfig({ user })).catch((caught) => caught);
    expect(error).toBeInstanceOf(Error);
    expect(String(error)).not.toContain('very-secret');
  });
});

describe('a pod', () => {
  it('uses the configured address, and reads renewed files within 10 s', async () => {
    const account = path.join(folder, 'var/run/secrets/kubernetes.io/serviceaccount');
    await mkdir(account, { recursive: true });
    await writeFile(path.join(account, 'token'), 'first');
    await writeFile(
      path.join(account, 'ca.crt'),
      required(tls.rootCertificates[0], 'a certificate'),
    );
    enterPod('fd00::1', '443');
    const credentials = await open(null);
    expect(await credentials.access()).toMatchObject({
      server: 'https://[fd00::1]',
      headers: { Authorization: 'Bearer first' },
    });
    await writeFile(path.join(account, 'token'), 'second');
    nowMs += 10_000;
    expect(await readAuthorization(credentials)).toBe('Bearer second');
  });

  it('without a service account cannot log in, so the API starts without a cluster', async () => {
    enterPod('10.0.0.1', '443');
    await expect(open(null)).rejects.toThrow(KubeconfigError);
  });
});

describe('credentials that change', () => {
  it('are cached for 10 s without a promise, and then reread from the token file', async () => {
    const tokenFile = path.join(folder, 'token');
    await writeFile(tokenFile, 'first\n');
    const credentials = await open(await writeConfig({ user: { tokenFile } }));
    expect(credentials.access()).not.toBeInstanceOf(Promise);
    expect(await readAuthorization(credentials)).toBe('Bearer first');
    await writeFile(tokenFile, 'second\n');
    nowMs += 9_999;
    expect(await readAuthorization(credentials)).toBe('Bearer first');
    nowMs += 1;
    expect(await readAuthorization(credentials)).toBe('Bearer second');
  });

  it('are reread immediately after a 401', async () => {
    const tokenFile = path.join(folder, 'token');
    await writeFile(tokenFile, 'first');
    const credentials = await open(await writeConfig({ user: { tokenFile } }));
    await writeFile(tokenFile, 'second');
    credentials.invalidate();
    expect(await readAuthorization(credentials)).toBe('Bearer second');
  });

  it('keep their context when the file switches to another one', async () => {
    const contexts = ['one', 'two'];
    const credentials = await open(await writeConfig({ contexts }));
    await writeConfig({ contexts, current: 'two', user: { token: 'new' } });
    nowMs += 10_000;
    expect(await credentials.access()).toMatchObject({
      server: 'https://one.example:6443',
      headers: { Authorization: 'Bearer new' },
    });
  });

  it('come from one plugin call, repeated after a 401 at most every 5 s', async () => {
    const counter = path.join(folder, 'count');
    const plugin = path.join(folder, 'plugin.mjs');
    await writeFile(counter, '0');
    await writeFile(
      plugin,
      `import { readFileSync, writeFileSync } from 'node:fs';
      const count = Number(readFileSync(${JSON.stringify(counter)}, 'utf8')) + 1;
      writeFileSync(${JSON.stringify(counter)}, String(count));
      console.log(JSON.stringify({ kind: 'ExecCredential', status: { token: 'token-' + count } }));`,
    );
    const exec = {
      apiVersion: 'client.authentication.k8s.io/v1',
      command: process.execPath,
      args: [plugin],
    };
    const credentials = await open(await writeConfig({ user: { exec } }));
    nowMs += 10_000;
    expect(await readAuthorization(credentials)).toBe('Bearer token-1');
    credentials.invalidate();
    expect(await readAuthorization(credentials)).toBe('Bearer token-2');
    nowMs += 4_999;
    credentials.invalidate();
    expect(await readAuthorization(credentials)).toBe('Bearer token-2');
    nowMs += 1;
    expect(await readAuthorization(credentials)).toBe('Bearer token-3');
  });

  it('are loaded once for all waiting calls', async () => {
    const credentials = await open(await writeConfig());
    nowMs += 10_000;
    const [first, second] = [credentials.access(), credentials.access()];
    expect(first).toBeInstanceOf(Promise);
    expect(second).toBe(first);
    await first;
  });

  it('keep the connections for a new token, but not for a new certificate', async () => {
    const [oldCa, newCa] = tls.rootCertificates;
    const caFile = path.join(folder, 'ca.crt');
    await writeFile(caFile, required(oldCa, 'a root certificate'));
    const cluster = { 'certificate-authority': 'ca.crt' };
    const credentials = await open(await writeConfig({ cluster }));
    const pool = credentials.connections.getPool('calls');
    await writeConfig({ cluster, user: { token: 'new' } });
    nowMs += 10_000;
    expect(await readAuthorization(credentials)).toBe('Bearer new');
    expect(credentials.connections.getPool('calls')).toBe(pool);
    await writeFile(caFile, required(newCa, 'a root certificate'));
    nowMs += 10_000;
    await credentials.access();
    expect(credentials.connections.getPool('calls')).not.toBe(pool);
    expect(pool).toHaveProperty('closed', true);
  });

  it('recover after a partly written file', async () => {
    const file = await writeConfig();
    const credentials = await open(file);
    await writeFile(file, '{"clusters": [');
    nowMs += 10_000;
    await expect(credentials.access()).rejects.toThrow(/can't be read/);
    await writeConfig();
    expect(await readAuthorization(credentials)).toBe('Bearer secret');
  });
});

it('can be read from a kubeconfig in UTF-16, as in kubectl', async () => {
  const file = await writeConfig();
  await writeFile(file, `\ufeff${await readFile(file, 'utf8')}`, 'utf16le');
  expect(await readAuthorization(await open(file))).toBe('Bearer secret');
});
