/**
 * The commands of the local stack: `node tools/stack/src/main.ts <command>`. The Makefile calls
 * them. Settings come from the environment and from .env; see settings.ts.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { loadSettings } from '@windlass/config';
import { deployedScript, runDeployedScript } from './commands/deployed-streams.ts';
import { docs } from './commands/docs.ts';
import { CommandFailure } from './commands/failure.ts';
import { leader } from './commands/leader.ts';
import { logs } from './commands/logs.ts';
import { restartApp } from './commands/restart-app.ts';
import { run } from './commands/run.ts';
import { getCommandApp, runApp } from './commands/run-app.ts';
import { status } from './commands/status.ts';
import { clean, stop } from './commands/stop.ts';
import { runLeaseConsumer, runStreamsScript, streamsScript } from './commands/streams.ts';
import { listExportedServers } from './exported-servers.ts';
import { printError, warn } from './print.ts';
import { type StackSettings, settingsFor, stackSettings } from './settings.ts';
import { repositoryDir, type StackFolder, stackFolder } from './state/folder.ts';
import { readKnownState } from './state/state-file.ts';

/** Exit code for an invalid command line. */
const exitUsage = 2;

const [command = '', ...argv] = process.argv.slice(2);
const exported = { ...process.env };
const servers = deployedScript(command) === null ? listExportedServers(exported) : [];
for (const name of servers) delete process.env[name];
// Variables in the environment override those in the file.
const environmentFile = join(repositoryDir, '.env');
if (existsSync(environmentFile)) process.loadEnvFile(environmentFile);

// A reader that closes early, such as head, is not an error. Only `logs` has nothing left to do.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  if (command === 'logs') process.exit(0);
});
process.stderr.on('error', () => undefined);
try {
  const settings = loadSettings(stackSettings, { argv, env: process.env });
  const folder = stackFolder(settings.stack);
  const adapted = settingsFor(folder, settings);
  if (/^(?:run|setup|restart)/.test(command)) checkStart(adapted);
  const exitCode = await perform(command, folder, adapted);
  // A pipe such as `make logs | grep` may not have read everything yet, and the rest would be lost.
  await new Promise((resolve) => process.stdout.write('', resolve));
  process.exit(exitCode);
} catch (error) {
  if (!(error instanceof CommandFailure)) throw error;
  printError(error.message);
  process.exit(1);
}

function checkStart({ only, singlePod, streams, watchers, workers }: StackSettings): void {
  if (only?.includes('streams') === true && streams === 'off') {
    throw new CommandFailure("ONLY=streams can't be combined with STREAMS=off.");
  }
  if (singlePod && (workers > 1 || watchers > 1)) {
    throw new CommandFailure("WORKERS and WATCHERS can't be combined with SINGLE_POD or REPLICAS.");
  }
  const ignored = servers.filter((name) => process.env[name] !== exported[name]).join(', ');
  if (ignored === '') return;
  warn(
    `Ignoring the exported ${ignored}. Name your own servers on make's command line or in .env.`,
  );
}

/** A stack that was started with ONLY keeps its systems, unless ONLY names others. */
async function restart(folder: StackFolder, settings: StackSettings): Promise<number> {
  const only = settings.only ?? readKnownState(folder.stateFile)?.plan.only ?? null;
  const again = settingsFor(folder, { ...settings, only, tour: false });
  return (await stop(folder)) || run(folder, again);
}

async function perform(
  name: string,
  folder: StackFolder,
  settings: StackSettings,
): Promise<number> {
  const app = getCommandApp(name);
  if (app !== null) return runApp(folder, settings, app);
  const script = streamsScript(name);
  if (script !== null) return runStreamsScript(folder, script);
  const deployed = deployedScript(name);
  if (deployed !== null) return runDeployedScript(deployed);
  switch (name) {
    case 'run-lease-consumer':
      return runLeaseConsumer(folder, settings);
    case 'setup':
    case 'run':
      return run(folder, settings);
    case 'stop':
      return stop(folder);
    case 'restart':
      if (settings.app !== null) return restartApp(folder, settings, settings.app);
      return restart(folder, settings);
    case 'status':
      return status(folder);
    case 'logs':
      return logs(folder, {
        component: settings.app,
        linesMax: settings.lines,
        follow: settings.follow ?? process.stdout.isTTY,
      });
    case 'leader':
      return leader(folder, settings.clear);
    case 'docs':
      return docs(folder);
    case 'clean':
      return clean(folder);
    default:
      printError(`Unknown command "${name}". Run \`make help\` to list the commands.`);
      return exitUsage;
  }
}
