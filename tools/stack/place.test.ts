/** Tests which target a Makefile command runs against. Stubs print how they were called. */
import { execFile } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

const commands = ['tools/stack/stack.sh', 'deploy/deploy.sh', 'deploy/inspect.sh'];
const prints = 'echo "${0##*/} $1 ${KUBE_CONTEXT-} ${NAMESPACE-} ${KUBECONFIG-}"';
const values = 'deploy/charts/lease-consumer/values.yaml';

let checkout: string;
beforeEach(() => {
  checkout = mkdtempSync(join(tmpdir(), 'place-'));
  for (const command of commands) script(command, prints);
  script(
    'bin/kubectl',
    'if [ "$1" = config ]; then echo "$CURRENT"; else [ "$CURRENT" != unreachable ]; fi',
  );
  copy('tools/stack/place.sh', values);
});
afterEach(() => rmSync(checkout, { recursive: true, force: true }));

function copy(...paths: readonly string[]): void {
  for (const path of paths) {
    cpSync(join(import.meta.dirname, '../..', path), join(checkout, path), { recursive: true });
  }
}

function script(path: string, text: string): void {
  mkdirSync(dirname(join(checkout, path)), { recursive: true });
  writeFileSync(join(checkout, path), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

type Variables = Readonly<Record<string, string>>;

/** The stdout and stderr of a command, without trailing spaces. */
function make(command: string, variables: Variables = {}): Promise<string> {
  const path = [join(checkout, 'bin'), process.env['PATH']].join(delimiter);
  const env = { PATH: path, CURRENT: 'shared', ...variables };
  return new Promise((resolve) => {
    const place = join(checkout, 'tools/stack/place.sh');
    execFile('/bin/sh', [place, command], { env }, (_error, stdout, stderr) => {
      resolve(`${stdout}${stderr}`.trim().replaceAll(/ +$/gm, ''));
    });
  });
}

const here = 'On this machine, stack default\nstack.sh clean';

describe('make clean', () => {
  it('runs on this machine if nothing was deployed', async () => {
    expect(await make('clean')).toBe(here);
  });

  it('runs where the last make run or make deploy ran', async () => {
    await make('deploy', { CLUSTER: 'kind', NAMESPACE: 'mine', KUBECONFIG: '/my config' });
    expect(await make('clean')).toBe('deploy.sh clean kind-kind mine /my config');
    expect(await make('clean', { CURRENT: 'other', KUBECONFIG: '/other' })).toBe(
      'deploy.sh clean kind-kind mine /my config',
    );
    await make('run');
    expect(await make('clean')).toBe(here);
  });

  it('runs locally if the cluster of the last make deploy was unreachable', async () => {
    await make('deploy', { CURRENT: 'unreachable' });
    expect(await make('clean')).toBe(here);
  });

  it.each([
    [{ NAMESPACE: 'x' }, 'deploy.sh clean shared x'],
    [{ CLUSTER: 'kind' }, 'deploy.sh clean kind-kind dep-manager'],
    [{ CLUSTER: 'minikube', NAMESPACE: 'x' }, 'deploy.sh clean minikube x'],
    [{ CLUSTER: 'local', NAMESPACE: 'x' }, 'On this machine, stack default\nstack.sh clean  x'],
    [{ CLUSTER: 'prod' }, 'CLUSTER=prod: must be current, kind, minikube or local'],
  ])('runs where %o points, even from .env', async (variables: Variables, expected) => {
    expect(await make('clean', variables)).toBe(expected);
    const lines = Object.entries(variables).map(([name, value]) => `${name}="${value}" # mine\n`);
    writeFileSync(join(checkout, '.env'), lines.join(''));
    expect(await make('clean')).toBe(expected);
    expect(await make('clean', { CLUSTER: 'local', NAMESPACE: '' })).toBe(here);
  });

  it('uses KUBECONFIG from .env unless the environment or last deploy overrides it', async () => {
    const env = join(checkout, '.env');
    writeFileSync(env, "KUBECONFIG='/my config/x' # mine\n");
    const current = { CLUSTER: 'current' };
    const inX = 'deploy.sh clean shared dep-manager /my config/x';
    expect(await make('clean', current)).toBe(inX);
    expect(await make('clean', { ...current, KUBECONFIG: '/y' })).toMatch(/dep-manager \/y$/);
    expect(await make('clean', { ...current, KUBECONFIG: '' })).toMatch(/dep-manager$/);
    expect(await make('deploy')).toBe(inX.replace('clean', 'deploy'));
    writeFileSync(env, 'KUBECONFIG=/z # mine\n');
    expect(await make('clean')).toBe(inX);
    expect(await make('clean', current)).toMatch(/dep-manager \/z$/);
    await make('deploy', { KUBECONFIG: '' });
    expect(await make('clean')).toBe('deploy.sh clean shared dep-manager');
  });

  it.each(['fb env', 'fb_env', '../fb'])('uses STACK=%s from .env as is', async (stack) => {
    const expected = `On this machine, stack ${stack}\nstack.sh clean`;
    expect(await make('clean', { STACK: stack })).toBe(expected);
    for (const value of [stack, `"${stack}"`, `${stack} # mine`]) {
      writeFileSync(join(checkout, '.env'), `STACK=${value}\n`);
      expect(await make('clean')).toBe(expected);
    }
  });

  it('uses the last namespace and cluster, unless variables override them', async () => {
    await make('deploy', { CLUSTER: 'kind', NAMESPACE: 'mine' });
    expect(await make('clean', { NAMESPACE: 'x' })).toBe('deploy.sh clean kind-kind x');
    expect(await make('clean', { CLUSTER: 'kind' })).toBe('deploy.sh clean kind-kind mine');
    expect(await make('clean', { CLUSTER: 'current' })).toBe('deploy.sh clean shared dep-manager');
  });

  it.each(['build', 'deploy'])('make %s needs a cluster', async (command) => {
    expect(await make(command, { CLUSTER: 'local' })).toContain('needs a cluster');
  });

  it('runs locally if STACK differs from that of make deploy', async () => {
    await make('deploy');
    expect(await make('clean', { STACK: 'b' })).toBe('On this machine, stack b\nstack.sh clean');
    expect(await make('clean')).toBe('deploy.sh clean shared dep-manager');
  });
});

describe('after make deploy', () => {
  beforeEach(() => make('deploy'));

  it.each([
    ['status', 'inspect.sh status shared dep-manager'],
    ['logs', 'inspect.sh logs shared dep-manager'],
    ['test-workers', 'stack.sh deployed-test-workers shared dep-manager'],
    ['stop', '`make stop` only works on this machine. Add CLUSTER=local.'],
    ['run-worker', '`make run-worker` only works on this machine. Add CLUSTER=local.'],
  ])('make %s names the cluster first', async (command, expected) => {
    expect(await make(command)).toBe(`In the namespace dep-manager of shared\n${expected}`);
  });

  it('make run starts Windlass on this machine, unless CLUSTER is set', async () => {
    expect(await make('run', { CLUSTER: 'kind' })).toContain('only works on this machine');
    expect(existsSync(join(checkout, '.windlass/default.deployed'))).toBe(true);
    expect(await make('run', { NAMESPACE: 'x' })).toContain('stack.sh run');
    expect(await make('status')).toContain('stack.sh status');
  });
});

describe('with the real deploy.sh', () => {
  beforeEach(() => {
    copy('deploy/deploy.sh', 'deploy/kubernetes', values.replace('.yaml', '-kds-test.yaml'));
    script('bin/docker', '');
    script('bin/helm', 'echo "helm $*"; case $* in *"-f - "*) cat; esac');
    script('bin/kind', 'echo "${RUNNING-}"; echo "kind $1 ${KIND_CLUSTER_NAME-}"');
    script('bin/minikube', 'echo "minikube $1"; [ "$1" != status ] || [ -n "${RUNNING-}" ]');
  });

  it.each([
    ['minikube', 'minikube start'],
    ['kind', 'kind create'],
  ])('make setup starts %s if needed, then builds and deploys', async (CLUSTER, start) => {
    const steps = new RegExp(`${start}.*Building.*${CLUSTER} (image|load).*helm .*upgrade`, 's');
    expect(await make('setup', { CLUSTER })).toMatch(steps);
    expect(await make('status')).toContain(`inspect.sh status ${CLUSTER}`);
    expect(await make('setup', { CLUSTER, RUNNING: 'kind' })).not.toContain(start);
  });

  it.each([
    ['minikube', 'minikube image'],
    ['kind-mine', 'kind load mine'],
  ])('make build loads the images if the current context is %s', async (CURRENT, load) => {
    expect(await make('build', { CURRENT })).toContain(load);
  });

  it("make deploy and the commands for streams follow the consumer's values.yaml", async () => {
    const unchanged = await make('deploy');
    expect(unchanged).not.toMatch(/consumer\.stream|replicaCount|enableDynamicMaxLeases/);
    const edited = readFileSync(join(checkout, values), 'utf8')
      .replace('namespace: ""', 'namespace: kds-test')
      .replace('replicaCount: 3', 'replicaCount: 4')
      .replace('name: ""', 'name: "orders" # mine')
      .replace('initialShardCount: 0', 'initialShardCount: 12');
    writeFileSync(join(checkout, values), edited);
    expect(await make('deploy')).toMatch(
      /-n kds-test upgrade .*consumer.stream.name=orders .*initialShardCount=12 /,
    );
    script('tools/stack/stack.sh', 'echo "$STREAM_NAME $INITIAL_SHARDS $INITIAL_REPLICAS"');
    expect(await make('test-shards')).toMatch(/kds-test of shared\norders 12 4$/);
  });
});
