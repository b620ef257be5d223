/**
 * Each documented Helm command must install images that exist: those that `make build` loads if the
 * page runs it, and otherwise those that `make release` pushes.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellExamples } from '@windlass/testkit';
import { expect, it } from 'vitest';
import { type ChartName, chartNames, repositoryDir, tryRender } from './testing/charts.ts';
import { simulateMakeBuild } from './testing/make-build.ts';

const read = (path: string) => readFileSync(join(repositoryDir, path), 'utf8');
const { version }: { readonly version: string } = JSON.parse(read('package.json'));
const registry = 'registry.example.com';
const pushed = chartNames.map(
  (chart) => `${registry}/windlass/${chart === 'lockmgr' ? 'lockmgr-node' : chart}:${version}`,
);

/** A reader can turn on every part of the platform chart. */
const allParts = 'global.locks=true,global.streams=true,lease-consumer.consumer.stream.name=a';

/** The other guides for locks continue with the variables of this one. */
const earlierScript = shellExamples('docs/locks/operate.md').join('');

function expandVariables(script: string): string {
  const assignments = [...(earlierScript + script).matchAll(/^(\w+)=(\S+)/gm)];
  const variables = new Map([
    ...assignments.map(([, name, value]) => [name, value] as const),
    ['registry', registry],
    ['version', version],
    ['charts', `oci://${registry}/windlass/charts`],
  ]);
  const expand = (text: string) =>
    text.replaceAll(/\$(\w+)/g, (unknown, name: string) => variables.get(name) ?? unknown);
  // A value may contain another variable.
  return expand(expand(script));
}

function keepsImages(command: string): boolean {
  return command.includes('--reuse-values') && !/image/i.test(command);
}

const documents = globSync(['*.md', '{apps,deploy,docs,examples,libs,tools}/**/*.md'], {
  cwd: repositoryDir,
  exclude: ['**/node_modules', '**/dist', 'deploy/charts/*/charts'],
});

const installs = documents.flatMap((document) => {
  const script = expandVariables(shellExamples(document).join('').replaceAll('\\\n', ''));
  const commands = script.match(/^ *helm .*\b(?:install|upgrade) .*/gm) ?? [];
  // The local stack's cluster simulates its pods, and pulls no images.
  const isSimulated = /kubeconfig=\S*\.windlass\//i.test(script);
  const isBuilt = /^make build\b/m.test(script);
  return (isSimulated ? [] : commands)
    .filter((command) => !keepsImages(command))
    .map((command) => ({ document, command, isBuilt }));
});

const fromClone = installs.flatMap((install) => {
  const charts: readonly ChartName[] = [...chartNames, 'platform'];
  const chart = charts.find((name) => install.command.includes(`deploy/charts/${name} `));
  return chart === undefined ? [] : [{ ...install, chart }];
});
const fromRelease = installs.filter(({ command }) => command.includes('/windlass/charts/'));

it('finds the commands', () => {
  expect(fromClone.length).toBeGreaterThan(chartNames.length);
  expect(fromRelease).not.toEqual([]);
});

it.each(fromClone)(
  '$document installs $chart with images that exist',
  async ({ chart, command, isBuilt }) => {
    const values = command.match(/(?<=[ ,"])(?:global\.(?:imageR|localI)|image\.)[^\s,"]+/g) ?? [];
    // Replaces the default of `tryRender`.
    const set = ['global.localImages=false', ...values];
    if (chart === 'platform') set.push(allParts);
    const rendered = await tryRender(chart, { set });
    expect(rendered).toMatchObject({ exitCode: 0 });
    const images = rendered.stdout.match(/(?<= image: ")(?!postgres:|nats:)[^"]+/g) ?? [];
    const available = isBuilt ? (await simulateMakeBuild()).loaded : pushed;
    expect(images).not.toEqual([]);
    expect(images.filter((image) => !available.includes(image))).toEqual([]);
  },
);

// The tests of tools/release check which images a packed chart names below the registry.
it.each(fromRelease)('$document gives a released chart its registry', ({ document, command }) => {
  const isInValuesFile = command.includes(' -f ') && /\bimageRegistry: /.test(read(document));
  const isInCommand = command.includes(`global.imageRegistry=${registry}`);
  expect(isInValuesFile || isInCommand).toBe(true);
});
