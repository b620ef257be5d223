/** What a release needs from Git: a commit without changes, its files, and the tag. */
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, ok, type Result } from '@windlass/base';
import { runTool } from './run-tool.ts';

export type Releasable = {
  readonly commit: string;
  /** This version's part of CHANGELOG.md, with its heading. */
  readonly notes: string;
};

/** Enough to see what kind of files they are. */
const changesShownMax = 10;

export function toTag(version: string): string {
  return `v${version}`;
}

/** The error lists all reasons why the checkout can't become this version. */
export async function inspectCheckout(
  root: string,
  version: string,
): Promise<Result<Releasable, readonly string[]>> {
  const commit = await git(root, 'rev-parse', 'HEAD');
  // Without the option, a user's settings could hide new files.
  const changes = await git(root, 'status', '--porcelain', '--untracked-files=normal');
  const notes = findReleaseNotes(await readFile(join(root, 'CHANGELOG.md'), 'utf8'), version);
  const tagged = await taggedCommit(root, version);
  const problems: string[] = [];
  if (changes !== '') {
    const shown = changes.split('\n').slice(0, changesShownMax).join('\n');
    problems.push(`The checkout has uncommitted changes. Commit or remove them first:\n${shown}`);
  }
  if (notes === null) {
    problems.push(`CHANGELOG.md needs a section "## ${version}" that lists the changes`);
  }
  if (tagged !== null && tagged !== commit) {
    const advice = 'Check out that commit, or choose another VERSION';
    problems.push(`The tag ${toTag(version)} is on another commit, ${tagged}. ${advice}`);
  }
  return notes === null || problems.length > 0 ? fail(problems) : ok({ commit, notes });
}

/** Writes the files of a commit into a new folder. So it has no ignored files, such as `.env`. */
export async function exportCommit(root: string, commit: string, folder: string): Promise<void> {
  const archive = join(folder, 'commit.tar');
  await mkdir(folder, { recursive: true });
  await git(root, 'archive', '--output', archive, commit);
  await runTool(root, 'tar', ['-xf', archive, '-C', folder]);
  await rm(archive);
}

/** Does nothing if the commit already has the tag. */
export async function setTag(root: string, version: string, commit: string): Promise<void> {
  if ((await taggedCommit(root, version)) === commit) return;
  // A signed tag needs a message, so Git would open an editor.
  await git(root, 'tag', '--no-sign', toTag(version), commit);
}

async function taggedCommit(root: string, version: string): Promise<string | null> {
  const tag = toTag(version);
  if ((await git(root, 'tag', '--list', tag)) === '') return null;
  return git(root, 'rev-parse', `refs/tags/${tag}^{commit}`);
}

/** The heading may have a date, as in `## 0.1.0 - 2026-12-25`. Null if there is no text below it. */
function findReleaseNotes(changelog: string, version: string): string | null {
  const section = changelog
    .split(/^(?=## )/m)
    .find((each) => /^## \[?([^\s\]]+)/.exec(each)?.[1] === version)
    ?.trimEnd();
  return section?.includes('\n') === true ? `${section}\n` : null;
}

async function git(root: string, ...args: readonly string[]): Promise<string> {
  return (await runTool(root, 'git', args)).trimEnd();
}
