/** What `apply`, `status`, `why` and `logs` report about healthy and failing pods. */
import { setTimeout as sleep } from 'node:timers/promises';
import { required } from '@windlass/base';
import { eventually } from '@windlass/testkit';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { createClientPod } from './client-pod.ts';
import { apply, createNamespace, kubectl } from './cluster.ts';
import { installSinglePod, installTables } from './install.ts';
import { images } from './settings.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

/** Far below the 10 minutes after which Kubernetes gives up on a rollout. */
const deadlineMs = 240_000;
/** Many tests wait at the same time, and share one user's rate limit. */
const pollMs = 1_000;

// With more, a small node reports exits too late for `apply`.
vi.setConfig({ maxConcurrency: 7 });

let windlass: Windlass;

beforeAll(async () => {
  await installTables();
  // Only teams can use volume claims.
  await createNamespace('shop');
  await kubectl(
    'annotate',
    'namespace',
    'shop',
    'windlass.dev/waived-boundaries=pod-security,quota,network-policy',
  );
  await kubectl('label', 'namespace', 'shop', 'windlass.dev/team=shop');
  await installSinglePod('--set', 'rbac.namespaces={default,shop}');
  windlass = await connectWindlass();
});

/** With a CPU request, a container starts in time on a busy node. */
const small = { terminationGracePeriodSeconds: 1, resources: { requests: { cpu: '50m' } } };
const nginx = { ...small, image: images.nginx };
const shell = (script: string) => ({
  ...small,
  image: images.busybox,
  command: ['sh', '-c', script],
});
const idle = shell('sleep 3600');
const scratch = { name: 'scratch', mountPath: '/scratch', emptyDir: {} };
const missingPage = { httpGet: { path: '/healthz', port: 80 }, periodSeconds: 3 };

async function deploy(
  name: string,
  spec: object,
  exitCode: number,
  timeout = `${deadlineMs / 1_000}s`,
) {
  const result = await windlass.apply({ deployment: name, ...spec }, '--timeout', timeout);
  expect(`${result.exitCode} ${result.stderr}${result.stdout}`).toMatch(
    new RegExp(`^${exitCode} `),
  );
  return result.stderr;
}

async function print(...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await windlass.run(...args);
  return stdout + stderr;
}

async function poll(attempt: () => Promise<void>): Promise<void> {
  await eventually(() => sleep(pollMs).then(attempt), { deadlineMs });
}

/** For polling. Starting the command line that often would take the CPU from the pods. */
async function get(path: string): Promise<string> {
  const headers = { 'x-user-id': 'admin' };
  return (await fetch(`${windlass.url}/api/v1/${path}`, { headers })).text();
}

const getPods = async (name: string) => JSON.parse(await get(`deployments/${name}/pods`)).items;

/** Waits until it is a problem with this text, and checks that `status` and `why` show it. */
async function expectProblem(name: string, text: RegExp): Promise<void> {
  await poll(async () => {
    const [{ severity, summary }] = JSON.parse(await get(`why/${name}`)).items;
    expect(summary).toMatch(text);
    expect(`${severity}: ${summary}`).not.toMatch(/^none/);
  });
  const line = new RegExp(`deployment ${name}: .*\\n.*(?:${text.source})`);
  await poll(async () => expect(await print('status')).toMatch(line));
  await poll(async () => expect(await print('why', name)).toMatch(line));
}

/** Waits until `why` shows a line to add to the file. */
async function readSuggestedFields(name: string): Promise<object> {
  await poll(async () => expect(await get(`why/${name}`)).toContain('add `'));
  const read = async (): Promise<object> => {
    const output = await print('why', name);
    return parse(required(/add `(.+?)`/.exec(output)?.[1], `a suggestion in:\n${output}`));
  };
  return eventually(() => sleep(pollMs).then(read), { deadlineMs });
}

/** Through the Service, from the pod `browser`. */
function fetchPage(): Promise<string> {
  const script = "fetch('http://web.default.svc').then((page) => page.text()).then(console.log)";
  return kubectl('-n', 'windlass-clients', 'exec', 'browser', '--', 'node', '--eval', script);
}

const remove = (name: string) => windlass.succeed('delete', name, '--yes', '--no-wait');

describe.concurrent('a deployment', () => {
  it('is listed by status long before its deadline if it never becomes ready', async () => {
    const output = await deploy('unready', { ...nginx, readinessProbe: missingPage }, 4, '5s');
    expect(output).toContain('Timed out after');
    await expectProblem('unready', /NotReady.*statuscode: 404/);
  });

  it('stays degraded between late crashes, keeps logs, and is not a rollback target', async () => {
    await deploy('late', idle, 0);
    // `apply` may have finished before the first crash.
    await windlass.apply({ deployment: 'late', ...shell('echo up; sleep 8; echo fatal; exit 1') });
    await expectProblem('late', /exit code 1/);
    // During the grace period, it is only degraded while its pod is down.
    await poll(async () => {
      const deployment = JSON.parse(await get('deployments/late'));
      expect(deployment).toMatchObject({ health: 'Degraded', readyReplicas: 1 });
    });
    const { healthSince } = JSON.parse(await get('deployments/late'));
    const [{ restarts }] = await getPods('late');
    const logs = new Set<string>();
    await poll(async () => {
      logs.add(await get('deployments/late/logs?previous=true'));
      const [pod] = await getPods('late');
      expect(pod.restarts).toBeGreaterThan(restarts);
      expect(pod.ready).toBe(false);
    });
    const after = JSON.parse(await get('deployments/late'));
    expect(after).toMatchObject({ health: 'Degraded', healthSince });
    expect([...logs].filter((log) => log.startsWith('unable'))).toEqual([]);
    expect(await print('logs', 'late', '--previous')).toBe('up\nfatal\n');
    expect(await print('logs', 'late', '--follow')).toContain('The log has ended.');

    await windlass.succeed('deploy', 'late', '--image', `${images.busybox}-missing`, '--no-wait');
    await windlass.succeed('rollback', 'late');
    expect(await windlass.succeed('export', 'late')).toContain('sleep 3600');
  });

  it('serves, keeps serving while a new version crashes, and rolls back', async () => {
    const web = {
      ...nginx,
      replicas: 2,
      ports: [{ containerPort: 80 }],
      service: { ports: [{ port: 80 }] },
      readinessProbe: { httpGet: { path: '/', port: 80 }, periodSeconds: 2 },
    };
    await deploy('web', web, 0);
    await createClientPod('browser');
    await poll(async () => expect(await fetchPage()).toContain('nginx'));
    expect(await print('logs', 'web', '--all-pods')).toContain('GET / ');
    expect(await print('logs', 'web', '--previous')).toContain("hasn't restarted");

    const output = await deploy('web', { ...web, command: ['sh', '-c', 'echo broken; exit 1'] }, 1);
    expect(output).toMatch(/\| broken.*2 pods [^\n]*ready.*windlass rollback web 1/s);
    // A diagnosis omits the revision if a busy cluster takes too long to list the pods.
    await poll(async () => expect(await get('why/web')).toContain('2 pods of revision 1 are'));
    expect(await fetchPage()).toContain('nginx');
    expect(await windlass.succeed('rollback', 'web')).toContain('revision 3 is healthy');
    expect(await fetchPage()).toContain('nginx');
  });

  it('has a sidecar, a volume claim and a preStop hook, also after a rollout and a rollback', async () => {
    const document = (version: string) => ({
      ...shell(`echo start ${version} >> /data/log; sleep 3600`),
      namespace: 'shop',
      terminationGracePeriodSeconds: 5,
      strategy: { type: 'Recreate' },
      lifecycle: {
        preStop: { exec: { command: ['sh', '-c', `echo stop ${version} >> /data/log`] } },
      },
      volumes: [{ name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } }],
      containers: [
        {
          name: 'reader',
          image: images.busybox,
          command: ['sleep', '3600'],
          env: [{ name: 'VERSION', value: version }],
          volumeMounts: [{ name: 'data', mountPath: '/in', readOnly: true }],
        },
      ],
    });
    const exec = ['-n', 'shop', 'exec', 'deployment/diary', '-c', 'reader', '--', 'sh', '-c'];
    const expectSidecar = (text: string) =>
      poll(async () => expect(await kubectl(...exec, 'echo $VERSION: $(cat /in/log)')).toBe(text));
    await apply({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { namespace: 'shop', name: 'data' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
    });
    await poll(async () => expect(await get('me')).toContain('"shop"'));

    await deploy('diary', document('a'), 0);
    await expectSidecar('a: start a\n');
    await deploy('diary', document('b'), 0);
    await expectSidecar('b: start a stop a start b\n');
    await windlass.succeed('rollback', 'diary');
    await expectSidecar('a: start a stop a start b stop b start a\n');
  });

  it('is degraded if its pods keep being evicted', async () => {
    const volumes = [{ ...scratch, emptyDir: { sizeLimit: '1Mi' } }];
    const fill = shell('dd if=/dev/zero of=/scratch/file bs=1024 count=4096; sleep 3600');
    const accepted = await windlass.apply({ deployment: 'evicted', ...fill, volumes }, '--no-wait');
    expect(accepted).toMatchObject({ exitCode: 0 });
    await expectProblem('evicted', /keep being evicted.*exceeds the limit/);
    await remove('evicted');
  });

  it('is healthy after a single crash, and degraded if one of its replicas keeps crashing', async () => {
    const script = `[ -e /scratch/ran ] || { touch /scratch/ran; exit 1; }
      sleep 2; until [ -e /scratch/broken ]; do sleep 1; done; exit 3`;
    await deploy('replicas', { ...shell(script), replicas: 2, volumes: [scratch] }, 0);
    const [{ name }, ...others] = await getPods('replicas');
    expect(others).toHaveLength(1);
    await kubectl('-n', 'default', 'exec', name, '--', 'touch', '/scratch/broken');
    await expectProblem('replicas', /exit code 3/);
    await remove('replicas');
  });

  it.each([
    ['readiness', ':8080'],
    ['liveness', ''],
    ['startup', ':8080'],
  ])('recovers with the advice on a %s probe that is redirected to HTTPS', async (kind, port) => {
    const server = `http.createServer(({ headers }, response) => {
      const location = 'https://' + headers.host.replace(':8080', '${port}');
      response.writeHead(headers['x-forwarded-proto'] === 'https' ? 200 : 301, { location }).end();
    }).listen(8080)`;
    const toSpec = (fields: object) => ({
      ...small,
      image: images.node,
      command: ['node', '--eval', server],
      [`${kind}Probe`]: { httpGet: { port: 8080, ...fields }, periodSeconds: 5 },
    });
    const name = `redirected-${kind}`;
    await windlass.apply({ deployment: name, ...toSpec({}) }, '--no-wait');
    await expectProblem(name, new RegExp(`redirects the probe to HTTPS. In ${kind}Probe.httpGet`));
    await deploy(name, toSpec(await readSuggestedFields(name)), 0);
    await remove(name);
  });

  it.for([
    ['uploads', shell('touch /data/file && sleep 3600')],
    ['fixtures', { ...idle, release: { command: ['touch', '/data/file'] } }],
  ] as const)(
    'recovers with the advice on an unwritable volume: %s',
    async ([name, program], { skip }) => {
      const spec = {
        ...program,
        namespace: 'shop',
        containerSecurityContext: { runAsUser: 1234 },
        strategy: { type: 'Recreate' },
        volumeClaims: [{ name, size: '1Gi' }],
        volumes: [{ name, mountPath: '/data', persistentVolumeClaim: { claimName: name } }],
      };
      await poll(async () => expect(await get('me')).toContain('"shop"'));
      const { exitCode } = await windlass.apply({ deployment: name, ...spec });
      skip(exitCode === 0, 'Anybody can write to the volumes of this cluster.');
      const identifier = `${name}.shop`;
      await deploy(name, { ...spec, ...(await readSuggestedFields(identifier)) }, 0);
      expect(await print('why', identifier)).not.toContain('was denied');
      await remove(identifier);
    },
  );

  const migrate = {
    name: 'migrate',
    image: images.busybox,
    command: ['sh', '-c', 'echo no; exit 2'],
  };
  const closedPort = { tcpSocket: { port: 81 }, periodSeconds: 2 };
  const memory = { resources: { requests: { cpu: '50m' }, limits: { memory: '32Mi' } } };
  it.each<[string, object, RegExp, RegExp]>([
    ['liveness', { ...nginx, livenessProbe: missingPage }, /liveness probe failed.*404/, /\| /],
    [
      'killed',
      { ...idle, livenessProbe: closedPort },
      /liveness probe failed.*refused/,
      /--previous/,
    ],
    [
      'startup',
      { ...idle, startupProbe: closedPort },
      /startup probe failed.*refused/,
      /--previous/,
    ],
    ['memory', { ...shell('exec tail /dev/zero'), ...memory }, /OOMKilled|exit code 137/, /next: /],
    ['init', { ...idle, initContainers: [migrate] }, /container migrate .*exit code 2/, /\| no/],
    ['command', { ...nginx, command: ['ngnix'] }, /executable file not found/, /next: /],
    [
      'image',
      { ...nginx, image: `${images.nginx}-missing` },
      /ErrImagePull|ImagePullBackOff/,
      /events/,
    ],
    ['root', { ...idle, securityContext: { runAsNonRoot: true } }, /runAsNonRoot/, /events/],
    [
      'volume',
      { ...idle, volumes: [{ name: 'files', mountPath: '/files', configMap: { name: 'nope' } }] },
      /FailedMount.*configmap "nope" not found/,
      /events/,
    ],
    [
      'variable',
      { ...idle, env: [{ name: 'A', configMapKeyRef: { name: 'kube-root-ca.crt', key: 'nope' } }] },
      /couldn't find key nope/,
      /events/,
    ],
    // Last, because a node that starts many pods at once reports exits late.
    ['exits', shell('echo fatal; exit 1'), /exit code 1/, /\| fatal/],
    ['exits-soon', shell('echo fatal; sleep 2; exit 1'), /exit code 1/, /\| fatal/],
    ['finishes', shell('true'), /exit code 0/, /is empty/],
  ])('fails to apply, and reports why: %s', async (name, spec, problem, advice) => {
    const output = await deploy(name, spec, 1);
    expect(output).toMatch(problem);
    expect(output).toMatch(advice);
    expect(output).not.toContain('unable to retrieve');
    await expectProblem(name, problem);
    await remove(name);
  });

  it('has no logs while no node has room for it', async () => {
    await deploy('huge', { ...idle, resources: { requests: { memory: '60Ti' } } }, 4, '5s');
    await poll(async () => expect(await print('why', 'huge')).toContain('Insufficient memory'));
    expect(await print('logs', 'huge')).toContain("hasn't started");
    expect(await print('logs', 'huge', '--follow')).toContain("hasn't started");
  });
});
