/** Follows the quick start and the tours of the guides as a new user does, on a stack of its own. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { required } from '@windlass/base';
import { eventually, isSkipped, readExamples, shellExamples, succeed } from '@windlass/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { repositoryDir, stackFolder } from './state/folder.ts';
import { runningState } from './state/stack.ts';

const timeout = 1_200_000;
const longWait = { deadlineMs: 120_000 };
const quickStart = 'docs/getting-started/quick-start.md';
const stack = 'test-guides';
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
  'The test of the quick start needs a checkout without .env.',
);

/** @param step a command, followed by the lines that it must print */
async function checkStep(step: string): Promise<void> {
  const [command, ...shown] = step.trimEnd().split('\n');
  // The only error shown is a failed rollout. `why` exits with 0, even if it explains a failure.
  const showsError = shown.some((line) => line.startsWith('error: '));
  const output = await runOnStack(`code=0; ${command} || code=$?; echo "[exited with $code]"`);
  expect(output).toContain(`[exited with ${showsError ? 1 : 0}]`);
  expect(output).not.toMatch(/^warning: deployment /m);
  // An ellipsis stands for text that is left out.
  for (const text of shown.flatMap((line) => line.split('…'))) expect(output).toContain(text);
}

/** The output of a command that must fail. */
function readFailure(command: string): Promise<string> {
  return shell(`exec 2>&1; if ${command}; then exit 1; fi`);
}

const listComponents = () => getState().components.map(({ name }) => name);

async function takeLock(): Promise<number> {
  return Number(await shell('windlass lock run kept -- printenv WINDLASS_LOCK_TOKEN'));
}

/** The time of the application's first start, which its table in DynamoDB has. */
async function readCreationTime(): Promise<string> {
  const [coordinator] = JSON.parse(await shell('make --silent metadata FORMAT=json'));
  return required(coordinator.created_at, 'the creation time');
}

// The tests share the stack, which grows from one system to all of them.
describe.skipIf(hasSettings)('the local stack', () => {
  beforeAll(clean, timeout);
  afterAll(clean, timeout);

  it('ONLY=locks starts the lock manager alone, without programs from the cache', {
    timeout,
  }, async () => {
    const output = await shell(
      `XDG_CACHE_HOME=${join(stackFolder(stack).path, 'cache')} WINDLASS_INFRA=path make run ONLY=locks`,
    );
    expect(listComponents()).toEqual(['lockmgr', 'lockmgr-2', 'lockmgr-3']);
    expect(output).toContain('A late write by ada is rejected');
    expect(output).toContain(`export LOCKS_ADDRESS=127.0.0.1:${getState().plan.ports.lockmgr},`);
  });

  it.for([
    ['windlass status', 'run'],
    [`kubectl --kubeconfig .windlass/${stack}/data/kubernetes/kubeconfig get pods`, 'run'],
    ['make leader', 'run'],
    ['make run-api', 'run'],
    ['make metadata', 'run ONLY=streams'],
  ] as const)(
    '%s names the command that starts what it needs',
    { timeout },
    async ([command, start]) => {
      expect(await readFailure(command)).toContain(`\`make ${start} STACK=${stack}\``);
    },
  );

  it('still runs the commands of kubectl that need no cluster', { timeout }, async () => {
    const kubeconfig = `.windlass/${stack}/data/kubernetes/kubeconfig`;
    const output = await shell(`KUBECONFIG=${kubeconfig} kubectl version --client`);
    expect(output).toContain('Client Version');
  });

  it('says how to get the lock manager back if adding streams fails', { timeout }, async () => {
    const failed = await readFailure('make run ONLY=streams KINESIS_PORT=2024 NATS_PORT=2024');
    expect(failed).toContain(`The stack is stopped now. Run \`make restart STACK=${stack}\``);
    expect(await readFailure('windlass lock run kept -- true')).toContain('`make run ONLY=locks');
    await shell('make restart');
    expect(listComponents()).toEqual(['lockmgr', 'lockmgr-2', 'lockmgr-3']);
  });

  it('ONLY=streams adds streams, which scale without Kubernetes', { timeout }, async () => {
    const output = await shell('make run ONLY=streams');
    const others = listComponents().filter((name) => !name.startsWith('lockmgr'));
    expect(others).toEqual(['nats', 'kinesis', 'dynamodb', 'streams']);
    expect(output).toContain('are in JetStream, each one once');
    expect(output).not.toContain('Tour of locks');
    const { kinesis } = getState().plan.ports;
    expect(output).toContain(`export AWS_ENDPOINT_URL_KINESIS=http://127.0.0.1:${kinesis}\n`);
    expect(await shell('make test-workers N=2')).toMatch(/^✓ 15: changed/m);
  });

  it('a plain make run adds the rest, and keeps the data', { timeout }, async () => {
    const token = await takeLock();
    const createdAt = await readCreationTime();
    const started = await shell('make run TOUR=0');
    // A new cluster would derive a much higher token from the clock.
    const increase = (await takeLock()) - token;
    expect(increase).toBeGreaterThan(0);
    expect(increase).toBeLessThan(100);
    expect(await readCreationTime()).toBe(createdAt);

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

  it('the file in the README is the one that the quick start applies', () => {
    const file = readFileSync(join(repositoryDir, 'examples/billing.yaml'), 'utf8');
    expect(readExamples('README.md', 'yaml')).toEqual([file]);
  });

  it('the commands of the quick start print what is shown', { timeout }, async () => {
    // The consumers may still be agreeing on the number of workers after the restart.
    const agreed = /^kds-consumer-0 +30 +3 +10 /m;
    await eventually(async () => agreed.test(await shell('make metadata')), longWait);
    const printed = await runOnStack(shellExamples(quickStart).join(''));
    expect(printed).toContain('"status":"CREATED","revision":1');
    expect(printed).toMatch(/^external +127\.0\.0\.1:\d+$.*^username +postgres$/ms);
    const steps = readExamples(quickStart, 'console').join('').split(/^\$ /m).slice(1);
    expect(steps).not.toHaveLength(0);
    for (const step of steps) {
      // On a busy machine, the status can report a worker or a lock node that was slow just now.
      if (step.startsWith('windlass status')) await eventually(() => checkStep(step), longWait);
      else await checkStep(step);
    }
  });

  it('the tour of regions in the guide works as written', { timeout }, async () => {
    const guide = 'docs/locks/try-regions.md';
    const tour = await runOnStack(findExample(guide, 'make run STACK=regions'));
    expect(tour).toContain(`ken can't delete it: "You are a responder in shop.`);
    expect(tour).toContain('Acquired the lock across all regions');
    const installed = await runOnStack(findExample(guide, 'helm install lockmgr-us-east'));
    expect(installed).toMatch(/lockmgr-us-east +lockmgr +3\/3/);
    expect(installed).toMatch(/lockmgr-us-west +lockmgr +3\/3/);
  });

  it('the tour of shards in the guide works as written', { timeout }, async () => {
    const output = await runOnStack(findExample('docs/streams/scale.md', 'make test-shards'));
    expect(output.match(/^✓ \d+(?=: changed)/gm)).toEqual(['✓ 20', '✓ 6', '✓ 80', '✓ 10']);
    // Fewer than 60 if closed shards are among them, because each counts for all its children.
    expect(output).toMatch(/\d+ shards are not being read.*\n.*needs 4 running workers/);
  });
});
