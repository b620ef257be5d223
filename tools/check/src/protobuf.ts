/** Checks the contracts: their style, their generated code, and that changes are compatible. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Finding, sortFindings } from './finding.ts';
import { readSourceTree, type SourceTree } from './source-tree.ts';
import { toolEnvironment } from './tool-path.ts';

const bufDeadlineMs = 60_000;
const protoFolder = 'proto';

export function checkProtobuf(root: string): readonly Finding[] {
  return sortFindings([
    ...bufFindings(root, 'lint', []),
    ...breakingFindings(root),
    ...generatedFindings(root),
  ]);
}

function bufFindings(root: string, verb: string, args: readonly string[]): readonly Finding[] {
  const { exitCode, output } = run(root, join(root, protoFolder), 'buf', [verb, ...args]);
  if (exitCode === 0) return [];
  const message = `buf ${verb} exited with ${exitCode}: ${output.trim()}`;
  return [{ path: protoFolder, line: null, message }];
}

/** Compares with the last release. Before the first one, nothing can break. */
function breakingFindings(root: string): readonly Finding[] {
  const tag = run(root, root, 'git', ['describe', '--tags', '--abbrev=0', '--match=v[0-9]*']);
  if (tag.exitCode !== 0) return [];
  return bufFindings(root, 'breaking', [
    '--against',
    `${join(root, '.git')}#tag=${tag.output.trim()},subdir=${protoFolder}`,
  ]);
}

/** Generates the code again in a temporary folder, and compares it. */
function generatedFindings(root: string): readonly Finding[] {
  const folder = mkdtempSync(join(tmpdir(), 'windlass-buf-'));
  try {
    const findings = bufFindings(root, 'generate', ['--output', folder]);
    if (findings.length > 0) return findings;
    const committed = readSourceTree(join(root, protoFolder, 'gen'));
    return differences(committed, readSourceTree(join(folder, 'gen')));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function differences(committed: SourceTree, fresh: SourceTree): readonly Finding[] {
  const names = new Set([...committed.keys(), ...fresh.keys()]);
  if (names.size === 0) return [report('', 'no code was generated, so nothing was checked')];
  return [...names].flatMap((name) => {
    if (committed.get(name) === fresh.get(name)) return [];
    const fix = 'run `npm run generate --workspace @windlass/proto`';
    if (!committed.has(name)) return [report(name, `is missing: ${fix}`)];
    return [
      report(name, fresh.has(name) ? `is out of date: ${fix}` : 'has no .proto source: delete it'),
    ];
  });
}

function report(path: string, message: string): Finding {
  return { path: `${protoFolder}/gen/${path}`, line: null, message };
}

function run(root: string, cwd: string, command: string, args: readonly string[]) {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, ...toolEnvironment(root) },
    timeout: bufDeadlineMs,
  });
  return { exitCode: status, output: `${stdout}${stderr}${error?.message ?? ''}` };
}
