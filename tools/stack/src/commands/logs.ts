/** `make logs`: shows the last lines of one component, or of all components, sorted by time. */
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type LogLine, mergeLines } from '../logs/merge.ts';
import { renderLine } from '../logs/render.ts';
import { readLastLines } from '../logs/tail.ts';
import { print } from '../print.ts';
import type { StackFolder } from '../state/folder.ts';
import { getComponentApp, type PartName, partNames } from '../state/plan.ts';
import { readKnownState } from '../state/state-file.ts';
import { logBytesMax, noteMark, supervisorName } from '../supervisor/log-files.ts';
import { CommandFailure } from './failure.ts';
import { rejectPartialStack } from './whole-stack.ts';

export type LogsOptions = {
  /** Null for all components. */
  readonly component: string | null;
  readonly linesMax: number;
  readonly follow: boolean;
};

/** How many lines of the single pod's log are searched for the lines of one part. */
const partLinesMax = 20_000;

/** How often the logs are checked for new lines. */
const pollMs = 200;

export async function logs(folder: StackFolder, options: LogsOptions): Promise<number> {
  const part = findPodPart(folder, options.component);
  const component = part === null ? options.component : null;
  const isShown = (name: string, text: string) =>
    part === null
      ? component !== null || !isRepeated(name, text)
      : getComponentApp(name) === 'app' && text.includes(`"part":"${part}"`);
  const names = logNames(folder, component);
  const prefix = prefixer(names, component === null && part === null);
  const offsets = new Map<string, number>();
  const lines: LogLine[] = [];
  for (const name of names) {
    const path = join(folder.logs, `${name}.log`);
    offsets.set(name, statSync(path).size);
    for (const text of readLastLines(path, part === null ? options.linesMax : partLinesMax)) {
      if (isShown(name, text)) lines.push({ source: name, text });
    }
  }
  const merged = mergeLines(lines).slice(options.linesMax === 0 ? lines.length : -options.linesMax);
  for (const { source, text } of merged) print(prefix(source) + renderLine(text));
  if (options.follow) await follow(folder, component, offsets, isShown);
  return 0;
}

/** The part of the single pod that the user selected. Its lines are in the pod's log. */
function findPodPart(folder: StackFolder, component: string | null): PartName | null {
  const state = readKnownState(folder.stateFile);
  if (state?.components.some(({ name }) => name === 'app') !== true) return null;
  return partNames.find((part) => part === component) ?? null;
}

/** The supervisor logs its notes to its own log and the component's. This hides one copy. */
function isRepeated(source: string, text: string): boolean {
  return source !== supervisorName && text.includes(` ${noteMark} `);
}

function logNames(folder: StackFolder, component: string | null): string[] {
  const present = existsSync(folder.logs) ? readdirSync(folder.logs) : [];
  const names = present.filter((name) => name.endsWith('.log')).map((name) => name.slice(0, -4));
  if (component === null) return names.sort();
  if (names.includes(component)) return [component];
  const isApp = getComponentApp(component) !== null;
  if (isApp) rejectPartialStack(folder, component);
  const known = names.length > 0 ? ` Choose one of: ${names.sort().join(', ')}` : '';
  throw new CommandFailure(`Stack ${folder.stack} has no log for ${component}.${known}`);
}

/** Shows new lines until the command is interrupted. */
async function follow(
  folder: StackFolder,
  component: string | null,
  offsets: Map<string, number>,
  isShown: (name: string, text: string) => boolean,
): Promise<never> {
  const rests = new Map<string, string>();
  for (;;) {
    await sleep(pollMs);
    // Components that start later create their logs later.
    const names = logNames(folder, component);
    const prefix = prefixer(names, component === null);
    for (const name of names) {
      const read = readFrom(join(folder.logs, `${name}.log`), offsets.get(name) ?? 0);
      offsets.set(name, read.offset);
      const lines = ((rests.get(name) ?? '') + read.text).split('\n');
      rests.set(name, lines.pop() ?? '');
      for (const line of lines.filter((text) => isShown(name, text))) {
        print(prefix(name) + renderLine(line));
      }
    }
  }
}

/** Reads what was written after the offset, or the whole file if it was truncated. */
function readFrom(path: string, from: number): { text: string; offset: number } {
  const size = statSync(path).size;
  const offset = size < from ? 0 : from;
  if (size === offset) return { text: '', offset };
  const buffer = Buffer.alloc(Math.min(size - offset, logBytesMax));
  const file = openSync(path, 'r');
  try {
    const read = readSync(file, buffer, 0, buffer.length, offset);
    return { text: buffer.toString('utf8', 0, read), offset: offset + read };
  } finally {
    closeSync(file);
  }
}

function prefixer(names: readonly string[], isEnabled: boolean): (name: string) => string {
  const width = Math.max(0, ...names.map((name) => name.length));
  return (name) => (isEnabled ? `${name.padEnd(width)} | ` : '');
}
