/** Checks the contracts: their style, and their generated code. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Finding, sortFindings } from './finding.ts';
import { runTool } from './run-tool.ts';
import { readSourceTree, type SourceTree } from './source-tree.ts';

const protoFolder = 'proto';

export function checkProtobuf(root: string): readonly Finding[] {
  return sortFindings([...bufFindings(root, 'lint', []), ...generatedFindings(root)]);
}

export function bufFindings(
  root: string,
  verb: string,
  args: readonly string[],
): readonly Finding[] {
  const { failure } = runTool(root, join(root, protoFolder), 'buf', [verb, ...args]);
  return failure === null ? [] : [{ path: protoFolder, line: null, message: failure }];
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
