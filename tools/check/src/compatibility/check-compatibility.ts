/** Compares the gRPC and REST contracts with those of the baseline. Read next: rest-changes.ts. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findBaseline } from '../baseline.ts';
import type { Finding } from '../finding.ts';
import { bufFindings } from '../protobuf.ts';
import { runTool } from '../run-tool.ts';
import { findUnannounced } from './rest-changes.ts';

const openApiFile = 'apps/api/openapi.json';
const changelogFile = 'CHANGELOG.md';
/** A Go module that only pins this tool. */
const oasdiffFolder = join(import.meta.dirname, '../../oasdiff');

export function checkCompatibility(root: string): readonly Finding[] {
  const baseline = findBaseline(root);
  if (!baseline.ok) return [{ path: 'BASELINE', line: null, message: baseline.error }];
  using folder = mkdtempDisposableSync(join(tmpdir(), 'windlass-baseline-'));
  const failure = extract(root, baseline.value.commit, folder.path);
  if (failure !== null) return [{ path: 'BASELINE', line: null, message: failure }];
  return [
    ...bufFindings(root, 'breaking', ['--against', join(folder.path, 'proto')]),
    ...restFindings(root, folder.path),
  ];
}

/** @returns why it has failed, or null */
function extract(root: string, commit: string, folder: string): string | null {
  const archive = join(folder, 'baseline.tar');
  const paths = ['proto', openApiFile, changelogFile];
  return (
    runTool(root, root, 'git', ['archive', `--output=${archive}`, commit, ...paths]).failure ??
    runTool(root, folder, 'tar', ['-xf', archive]).failure
  );
}

function restFindings(root: string, baseline: string): readonly Finding[] {
  const documents = [baseline, root].map((folder) => join(folder, openApiFile));
  const args = ['tool', 'oasdiff', 'changelog', '--format=json', ...documents];
  const { stdout, failure } = runTool(root, oasdiffFolder, 'go', args);
  if (failure !== null) return [{ path: openApiFile, line: null, message: failure }];
  const changelogs = { before: readChangelog(baseline), now: readChangelog(root) };
  const messages = findUnannounced(JSON.parse(stdout), changelogs);
  return messages.map((message) => ({ path: openApiFile, line: null, message }));
}

function readChangelog(folder: string): string {
  return readFileSync(join(folder, changelogFile), 'utf8');
}
