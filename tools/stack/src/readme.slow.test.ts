/** Follows the README, and the tours that it links to, as a new user does, on a stack of its own. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { eventually, isSkipped, readExamples, shellExamples, succeed } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { repositoryDir, stackFolder } from './state/folder.ts';
import { runningState } from './state/stack.ts';

const timeout = 1_200_000;
const stack = 'test-readme';
const regionsStack = 'test-regions';
const env = {
  ...process.env,
  PATH: `${join(repositoryDir, 'tools/bin')}:${process.env['PATH']}`,
  STACK: stack,
  CLUSTER: 'local',
  // The user's contexts may point to production.
  XDG_CONFIG_HOME: join(stackFolder(stack).path, 'config'),
  // Another project's servers, which the stack must ignore.
  KUBECONFIG: '/nonexistent/production',
  DATABASE_URL: 'postgres://127.0.0.1:1/other',
  NATS_URL: 'nats://127.0.0.1:1',
};
const options = { cwd: repositoryDir, env, deadlineMs: timeout };
const shell = (script: string) => succeed('sh', ['-ec', script], options);
const getState = () => required(runningState(stackFolder(stack)), 'the state of the stack');

async function clean(): Promise<void> {
  await shell(`make clean; make clean STACK=${regionsStack}`);
}

/** Only the addresses and the names of the stacks differ from the example. */
function runOnStack(example: string): Promise<string> {
  const { ports } = getState().plan;
  const script = example
    .replaceAll('curl localhost:8000', `curl --fail-with-body localhost:${ports.api}`)
    .replaceAll(':9090', `:${ports.lockmgr}`)
    .replaceAll('.windlass/default', `.windlass/${stack}`)
    .replaceAll('STACK=regions', `STACK=${regionsStack}`);
  return shell(`exec 2>&1\n${script}`);
}

function findExample(document: string, command: string): string {
  const example = shellExamples(document).find((each) => each.includes(command));
  return required(example, `an example with ${command} in ${document}`);
}

// It could name the user's own servers, or ports that are in use.
const hasSettings = isSkipped(
  existsSync(join(repositoryDir, '.env')),
  "The README's test needs a checkout without .env.",
);

describe.skipIf(hasSettings)('the README', () => {
  let started: string;
  beforeAll(async () => {
    await clean();
    started = await shell('make run TOUR=0');
  }, timeout);
  afterAll(clean, timeout);

  it('make run starts separate apps on its own servers, and prints the addresses once', () => {
    expect(started).toContain('Ignoring the exported DATABASE_URL, KUBECONFIG, NATS_URL.');
    for (const app of ['api', 'worker', 'watcher', 'reconciler']) {
      expect(started).toContain(`✓ ${app} `);
    }
    expect(started.match(/^Swagger UI/gm)).toHaveLength(1);
    expect(started).not.toContain(new URL(getState().connections.databaseUrl ?? '').password);
  });

  it('/health shows whether a worker responds, and stays healthy without one', async () => {
    const { components, plan } = getState();
    const expectWorkers = (workers: string) =>
      eventually(async () => {
        const health = await (await fetch(`http://127.0.0.1:${plan.ports.api}/health`)).json();
        expect(health).toEqual({ status: 'healthy', components: { api: 'running', workers } });
      });
    const { pid } = required(components.find(({ name }) => name === 'worker')?.process, 'a worker');
    process.kill(pid, 'SIGSTOP');
    await expectWorkers('failed').finally(() => process.kill(pid, 'SIGCONT'));
    await expectWorkers('running');
  });

  it('the file on the first screen is the one that the commands apply', () => {
    const file = readFileSync(join(repositoryDir, 'examples/billing.yaml'), 'utf8');
    expect(readExamples('README.md', 'yaml')).toEqual([file]);
  });

  it('the commands of the first example print what is shown', { timeout }, async () => {
    const steps = readExamples('README.md', 'console').join('').split(/^\$ /m).slice(1);
    expect(steps).not.toHaveLength(0);
    for (const step of steps) {
      const [command, ...shown] = step.trimEnd().split('\n');
      // The only error shown is a failed rollout. `why` exits with 0, even if it explains a failure.
      const showsError = shown.some((line) => line.startsWith('error: '));
      const output = await runOnStack(`code=0; ${command} || code=$?; echo "[exited with $code]"`);
      expect(output).toContain(`[exited with ${showsError ? 1 : 0}]`);
      // An ellipsis stands for text that is left out.
      for (const text of shown.flatMap((line) => line.split('…'))) expect(output).toContain(text);
    }
  });

  it('"The first five minutes" works as written', { timeout }, async () => {
    let output = '';
    for (const example of shellExamples('README.md')) output += await runOnStack(example);
    expect(output).not.toMatch(/^warning: deployment /m);
    expect(output).toContain('second with token');
    expect(output).toMatch(/^kds-consumer-0 +30 +3 +10 /m);
  });

  it('the tour of regions in the guide works as written', { timeout }, async () => {
    const guide = 'docs/locks/regions.md';
    const tour = await runOnStack(findExample(guide, 'make run STACK=regions'));
    expect(tour).toContain(`ken can't delete it: "You are a responder in shop.`);
    expect(tour).toContain('Acquired the lock across all regions');
    const installed = await runOnStack(findExample(guide, 'helm install lockmgr-us-east'));
    expect(installed).toMatch(/lockmgr-us-east +lockmgr +3\/3/);
    expect(installed).toMatch(/lockmgr-us-west +lockmgr +3\/3/);
  });

  it('the tour of shards in the guide works as written', { timeout }, async () => {
    const output = await runOnStack(findExample('docs/streams/README.md', 'make test-shards'));
    expect(output.match(/^✓ \d+(?=: changed)/gm)).toEqual(['✓ 20', '✓ 6', '✓ 80', '✓ 10']);
    // Fewer than 60 if closed shards are among them, because each counts for all its children.
    expect(output).toMatch(/\d+ shards are not being read.*\n.*needs 4 running workers/);
  });
});
