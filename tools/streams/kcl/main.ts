/**
 * `node tools/streams/kcl/main.ts [scenario …]` runs real KCL workers next to ours, and replaces
 * one kind with the other while a producer writes. Needs Java 25, Maven and Python 3.15. Each
 * scenario takes 5 to 15 minutes.
 */
import { mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startKinesis, startNats, temporaryFolder } from '@windlass/testkit';
import { buildJava } from './build.ts';
import { startMoto } from './processes.ts';
import { isScenarioName, type Scenario, type ScenarioName, scenarios } from './scenarios.ts';
import { CheckError, print, TestRun } from './test-run.ts';

const exitCodes = { ok: 0, failed: 1, usage: 2 } as const;

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => process.exit(exitCodes.failed));
}
process.exitCode = await main(process.argv.slice(2));

async function main(names: readonly string[]): Promise<number> {
  const unknown = names.filter((name) => !isScenarioName(name));
  if (unknown.length > 0) {
    const known = Object.entries(scenarios).map(([name, { about }]) => `  ${name}: ${about}`);
    process.stdout.write(`usage: main.ts [scenario …]\n${known.join('\n')}\n`);
    return names.includes('--help') ? exitCodes.ok : exitCodes.usage;
  }
  const requested = names.filter(isScenarioName);
  const chosen = requested.length > 0 ? requested : Object.keys(scenarios).filter(isScenarioName);
  const logs = join(tmpdir(), 'windlass-kcl', String(process.pid));
  mkdirSync(logs, { recursive: true });
  print(`logs and KCL's records: ${logs}`);
  for (const program of ['kcl3', 'kcl2'] as const) await buildJava(program);
  const failures: string[] = [];
  for (const name of chosen) {
    const failure = await runScenario(name, logs);
    print(failure === null ? `${name}: passed` : `${name}: FAILED: ${failure}`);
    if (failure !== null) failures.push(name);
  }
  return failures.length === 0 ? exitCodes.ok : exitCodes.failed;
}

/** Returns what went wrong, or null. */
async function runScenario(name: ScenarioName, logs: string): Promise<string | null> {
  const scenario: Scenario = scenarios[name];
  print(`${name}: ${scenario.about}`);
  const folder = temporaryFolder();
  const server = { port: 0, durable: false, logFile: join(logs, `${name}-servers.log`) };
  const data = (part: string) => ({ ...server, dataDir: join(folder.path, part) });
  const [kinesis, nats, dynamodb] = await Promise.all([
    startKinesis(data('kinesis')),
    startNats(data('nats')),
    startMoto(logs),
  ]);
  const endpoints = { kinesisUrl: kinesis.url, dynamodbUrl: dynamodb.url, natsUrl: nats.url };
  const testRun = await TestRun.begin(name, endpoints, logs);
  try {
    await scenario.run(testRun);
    await testRun.finish();
    return null;
  } catch (error) {
    if (error instanceof CheckError) return error.message;
    throw error;
  } finally {
    await testRun.close();
    await Promise.all([kinesis.stop(), nats.stop(), dynamodb.stop()]);
    folder.remove();
  }
}
