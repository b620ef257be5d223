/** The one stack that all cases of advice.slow.test.ts share, and how they follow advice. */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Schemas } from '@windlass/api-client';
import {
  eventually,
  locateServers,
  queryOnce,
  runExample,
  startLockmgr,
  temporaryFolder,
  testKubernetes,
  testNats,
  testPostgres,
} from '@windlass/testkit';
import { expect } from 'vitest';
import { diagnosisLines } from '../../text/diagnosis.ts';
import { setUpCluster } from '../cluster.ts';
import { type Pod, startPod } from '../pod.ts';
import { runWindlass } from '../run.ts';
import { findSuggestions } from '../suggestions.ts';

export const waitOptions = { deadlineMs: 120_000 };
export const folder = temporaryFolder();
export const lostInstallation = randomUUID();
const startServers = () =>
  Promise.all([
    testPostgres(),
    testNats(),
    testKubernetes({ kubedb: true }),
    startLockmgr({ nodes: 3 }),
  ]);
export let servers: Awaited<ReturnType<typeof startServers>>;
let pod: Pod | undefined;
export let url = '';
/** Two namespaces of ada's team. Neither is the default one. */
export let shop = '';
export let doomed = '';
/** The commands that were run, and the diagnoses, such as `database missing`, that were followed. */
export const followed = { commands: new Set<string>(), states: new Set<string>() };

export function kubectl(...commands: readonly string[]): Promise<string> {
  const program = `${locateServers().path('kubectl')} --cache-dir=. -n ${shop}`;
  const script = commands.map((command) => `${program} ${command}`).join('\n');
  return runExample(script, { cwd: folder.path, env: { KUBECONFIG: servers[2].kubeconfigPath } });
}

export async function startStack(): Promise<void> {
  servers = await startServers();
  const [database, nats, , lockmgr] = servers;
  shop = servers[2].namespace;
  doomed = `${shop}-doomed`;
  const kubeconfig = join(folder.path, 'kubeconfig');
  writeFileSync(kubeconfig, await setUpCluster(kubectl, { shop, doomed, lostInstallation }));
  pod = await startPod(database, nats, {
    KUBECONFIG: kubeconfig,
    LOCKS_ADDRESS: lockmgr.addresses.join(','),
    VIEWER_USERS: 'viewer',
    RATE_LIMIT_MAX: '0',
  });
  ({ url } = pod);
  await eventually(async () => (await run('ada', 'whoami')).includes(doomed), waitOptions);
}

export async function stopStack(): Promise<void> {
  await pod?.stop();
  const [database, nats, cluster, lockmgr] = servers;
  await kubectl(
    `delete --ignore-not-found --wait=false clusterrole/${shop} clusterrolebinding/${shop} namespace/${doomed}`,
  );
  await Promise.all([database.drop(), nats.drop(), cluster.drop(), lockmgr.stop()]);
  folder.remove();
}

export function start(user: string, line: string, stdin?: string): ReturnType<typeof runWindlass> {
  return runWindlass(line, { WINDLASS_URL: url, WINDLASS_USER: user }, stdin);
}

/** Returns all output. An error must be in the terms of the command line. */
export async function run(user: string, line: string, stdin?: string): Promise<string> {
  const { stdout, stderr } = await start(user, line, stdin);
  expect(stderr).not.toMatch(
    /\b(GET|PUT|POST|PATCH|DELETE)\b|\/api\/|\?\w+=|\b(query|path|header)\.|X-[A-Z]|"\w+":/,
  );
  // Only -o shows identifiers.
  expect(line.includes(' -o ') ? stderr : stdout + stderr).not.toContain(`.${shop}`);
  return stdout + stderr;
}

export async function succeed(user: string, line: string, stdin?: string): Promise<string> {
  const { code, stdout, stderr } = await start(user, line, stdin);
  if (code !== 0) throw new Error(`"${line}" as ${user} exited with ${code}: ${stderr}`);
  return stdout + stderr;
}

/**
 * Runs the commands in this output in order, and opens its runbooks. Returns the commands.
 *
 * @param only selects among alternatives
 */
export async function follow(user: string, output: string, only = /./): Promise<string[]> {
  for (const { command, line, isReadOnly } of findSuggestions(output)) {
    if (!only.test(command)) continue;
    // The tests make rollbacks and cancellations slow.
    const noWait = /^(rollback|db cancel) /.test(command) ? ' --no-wait' : '';
    const withPaths = line.replaceAll('--from-file ', `$&${folder.path}/`);
    const result = await succeed(user, withPaths + noWait, 'a value');
    if (!isReadOnly) expect(listCommands(result)).not.toContain(command);
    followed.commands.add(command);
  }
  for (const [page] of output.matchAll(/http:\S+\/runbooks\/\S+/g)) {
    expect([page, (await fetch(page, { method: 'HEAD' })).status]).toEqual([page, 200]);
  }
  return listCommands(output);
}

function listCommands(output: string): string[] {
  return findSuggestions(output).map(({ command }) => command);
}

export function why(user: string, name: string, expected: RegExp): Promise<string> {
  return eventually(async () => {
    const output = await run(user, `why ${name}`);
    expect(output).toMatch(expected);
    return output;
  }, waitOptions);
}

type FollowOptions = {
  readonly user?: string;
  /** Selects among alternatives. */
  readonly only?: RegExp;
  /** SQL that sets up the state. It is repeated, because a worker may overwrite it. */
  readonly setUp?: string;
};

/** Waits for a diagnosis, follows it, and checks that `why` then suggests none of those changes. */
export async function followWhy(
  name: string,
  expected: RegExp,
  { user = 'ada', only = /./, setUp }: FollowOptions = {},
): Promise<string[]> {
  const { output, states } = await eventually(async () => {
    if (setUp !== undefined) await sql(setUp);
    const found = await readDiagnoses(user, name);
    expect(found.output).toMatch(expected);
    return found;
  }, waitOptions);
  // A viewer goes first, because the owner's advice ends the problem.
  if (user === 'ada') await follow('viewer', await run('viewer', `why ${name}`));
  const commands = await follow(user, output, only);
  for (const { command, isReadOnly } of findSuggestions(output)) {
    if (isReadOnly || !only.test(command)) continue;
    await eventually(async () => {
      expect(listCommands(await run(user, `why ${name}`))).not.toContain(command);
    }, waitOptions);
  }
  for (const state of states) followed.states.add(state);
  return commands;
}

/** The text and the states come from one response, so that they belong together. */
async function readDiagnoses(user: string, name: string) {
  const { stdout } = await start(user, `why ${name} -o json`);
  const items: Schemas['Diagnosis'][] = JSON.parse(stdout).items ?? [];
  const lines = items.flatMap((each) => diagnosisLines(each, { url, context: null }));
  return {
    output: lines.map((line) => (typeof line === 'string' ? line : line.text)).join('\n'),
    states: items.map(({ kind, state }) => `${kind} ${state}`),
  };
}

export async function sql(statement: string): Promise<void> {
  await queryOnce(servers[0].url, statement);
}

export function deploy(name: string, namespace = shop): Promise<string> {
  return succeed('ada', 'apply -f -', `deployment: ${name}\nnamespace: ${namespace}\nimage: a:1`);
}

export async function createDatabase(name: string, namespace = shop): Promise<string> {
  await succeed('ada', `db create ${name} --engine postgres -n ${namespace}`);
  return JSON.parse(await run('ada', `get db ${name} -o json`)).resourceName;
}
