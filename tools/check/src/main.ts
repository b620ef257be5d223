/** Runs one of the checks: `node tools/check/src/main.ts boundaries`. See README.md. */
import { resolve } from 'node:path';
import { checkCompatibility } from './compatibility/check-compatibility.ts';
import { checkExamples } from './examples.ts';
import { type Finding, formatFinding } from './finding.ts';
import { checkProtobuf } from './protobuf.ts';
import { checkSettings } from './settings.ts';
import { readSourceTree } from './source-tree.ts';
import { checkTidy } from './tidy/check-tidy.ts';

const root = resolve(import.meta.dirname, '../../..');

type Check = {
  readonly help: string;
  /** Prints what it checks, and returns the findings. */
  readonly run: (args: readonly string[]) => Promise<readonly Finding[]> | readonly Finding[];
};

const checks: Readonly<Record<string, Check>> = {
  boundaries: {
    help: 'import rules between projects, pure packages',
    // Only this check needs the compiler and dependency-cruiser, which are slow to load.
    run: async () => (await import('./boundaries/check-boundaries.ts')).checkBoundaries(root),
  },
  tidy: {
    help: 'leftover task markers, hosts and paths, READMEs',
    run: () => checkTidy(readSourceTree(root)),
  },
  examples: {
    help: 'the TypeScript examples in the documentation compile',
    run: () => checkExamples(root, readSourceTree(root)),
  },
  proto: {
    help: 'buf lint, generated code up to date',
    run: () => checkProtobuf(root),
  },
  compatibility: {
    help: 'the gRPC and REST contracts, against those of the baseline',
    run: () => checkCompatibility(root),
  },
  settings: {
    help: 'schemas of charts, and the generated reference; --write updates them',
    run: (args) => checkSettings(root, readSourceTree(root), args.includes('--write')),
  },
};

const [name = '', ...args] = process.argv.slice(2);
const check = checks[name];
if (check === undefined) {
  const lines = Object.entries(checks).map(([known, { help }]) => `  ${known.padEnd(15)}${help}`);
  console.error(`usage: node tools/check/src/main.ts <check>\n${lines.join('\n')}`);
  process.exitCode = 2;
} else {
  const findings = await check.run(args);
  for (const finding of findings) console.error(formatFinding(finding));
  console.log(`${name}: ${findings.length === 0 ? 'passed' : `${findings.length} findings`}`);
  process.exitCode = findings.length === 0 ? 0 : 1;
}
