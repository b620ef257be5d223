/** `make test-cluster`: checks the settings and the cluster, and runs the suites with Vitest. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run, temporaryFolder } from '@windlass/testkit';
import { findInstalled } from './install.ts';
import { root, settings } from './settings.ts';

const suffix = '.cluster.test.ts';

// Without a kubectl or Helm of the user's own, those of the checkout are used.
process.env.PATH = `${process.env.PATH}:${join(root, 'tools/bin')}`;
const folder = temporaryFolder();
try {
  const problem = checkSettings() ?? (await selectCluster()) ?? (await checkRelease());
  if (problem !== null) console.error(problem);
  process.exitCode = problem === null ? await runSuites() : 2;
} finally {
  folder.remove();
}

function checkSettings(): string | null {
  const suites = readdirSync(import.meta.dirname)
    .filter((file) => file.endsWith(suffix))
    .map((file) => file.replace(suffix, ''));
  const unknown = settings.suites.find((name) => !suites.includes(name));
  if (settings.context === '') {
    return 'CONTEXT is required. Set it to the kubectl context of a throwaway cluster, such as CONTEXT=kind-kind.';
  }
  if (settings.registry === '') {
    return 'REGISTRY is required. Set it to the registry that you gave to `make release`.';
  }
  if (unknown !== undefined)
    return `ONLY: there is no suite "${unknown}". Choose from: ${suites.join(', ')}.`;
  return settings.keep && settings.suites.length !== 1 ? 'KEEP=1 needs one suite in ONLY.' : null;
}

/** From here on, all commands see only this context. */
async function selectCluster(): Promise<string | null> {
  const { context } = settings;
  const config = await run('kubectl', [
    'config',
    'view',
    '--minify',
    '--flatten',
    `--context=${context}`,
  ]);
  if (config.exitCode !== 0) return `CONTEXT: ${config.stderr.trim()}`;
  process.env.KUBECONFIG = join(folder.path, 'kubeconfig');
  writeFileSync(process.env.KUBECONFIG, config.stdout, { mode: 0o600 });
  // With this variable, Helm would look for another context.
  delete process.env.HELM_KUBECONTEXT;
  const version = await run('kubectl', ['version', '--request-timeout=20s']);
  if (version.exitCode !== 0)
    return `The cluster of ${context} is unreachable: ${version.stderr.trim()}`;
  const installed = await findInstalled();
  if (installed.length === 0) return null;
  return `Windlass is already installed in ${context}, and the tests would delete it. Use an empty cluster. Found: ${installed.slice(0, 10).join(', ')}`;
}

async function checkRelease(): Promise<string | null> {
  const { registry, version, isPlainHttp } = settings;
  const args = [
    'show',
    'chart',
    `oci://${registry}/windlass/charts/windlass`,
    `--version=${version}`,
  ];
  const { exitCode, stderr } = await run('helm', isPlainHttp ? [...args, '--plain-http'] : args);
  if (exitCode === 0) return null;
  return `Version ${version} wasn't found in ${registry}. Set VERSION, or push it with \`make release\`.\n${stderr.trim()}`;
}

async function runSuites(): Promise<number> {
  const files = settings.suites.map((name) => `src/${name}${suffix}`);
  const vitest = spawn(
    process.execPath,
    [join(root, 'node_modules/.bin/vitest'), 'run', ...files],
    {
      cwd: join(import.meta.dirname, '..'),
      env: { ...process.env, WINDLASS_TEST_CLUSTER: 'checked' },
      stdio: ['ignore', 'inherit', 'inherit'],
    },
  );
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => vitest.kill(signal));
  const [exitCode] = await once(vitest, 'exit');
  return exitCode ?? 1;
}
