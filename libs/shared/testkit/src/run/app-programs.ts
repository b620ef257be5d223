/** The apps that tests start many times. In a test run, they start from bundles. */
import { fileURLToPath } from 'node:url';
import { brokerVariable, requestFromBroker } from './broker-client.ts';
import { bundleProgram } from './bundle-program.ts';

type App = 'api' | 'single-pod' | 'lockmgr-node' | 'lease-consumer';

const root = new URL('../../../../../', import.meta.url);

/** The module to run: in a test run the app's bundle, and otherwise its main.ts. */
export async function getAppProgram(app: App): Promise<string> {
  if (process.env[brokerVariable] === undefined) return getMainModule(app);
  return (await requestFromBroker(app)).program;
}

/** For the broker. Every run uses the same path, because Node's compile cache depends on the path. */
export async function bundleApp(app: App): Promise<{ readonly program: string }> {
  const program = fileURLToPath(new URL(`node_modules/.cache/windlass/${app}.mjs`, root));
  await bundleProgram(getMainModule(app), program);
  return { program };
}

function getMainModule(app: App): string {
  return fileURLToPath(new URL(`apps/${app}/src/main.ts`, root));
}
