/** Prints results in the chosen format on stdout, and everything else on stderr. */
import { escapeControls, keepOnlyColours } from '@windlass/base';
import { Document, visit } from 'yaml';
import { FAILURES_MAX, type Failure } from './failure.ts';
import type { CommonOptions, Io } from './io.ts';
import { type Line, plain } from './text/lines.ts';

/** One result, in all formats. */
export type View = {
  readonly data: unknown;
  readonly names: readonly string[];
  readonly lines: readonly Line[];
  /** For stderr, such as why a list is empty. */
  readonly note?: string | null;
};

type DataFormat = 'json' | 'yaml';

export type Output = ReturnType<typeof createOutput>;

const colours = { critical: 31, warning: 33, heading: 1 };

/**
 * Pods and other users control much of what is printed, so commands get only this `Io`. Files and
 * pipes get stdout unchanged.
 */
export function protectTerminal(io: Io): Io {
  const { prompt } = io;
  return {
    ...io,
    stdout: (text) => io.stdout(io.isTerminal ? keepOnlyColours(text) : text),
    stderr: (text) => io.stderr(disarmCommands(keepOnlyColours(text), io)),
    prompt: prompt && ((question, options) => prompt(keepOnlyColours(question), options)),
    onInterrupt: (finish) => io.onInterrupt(() => finish().then(keepOnlyColours)),
  };
}

/** The runner of GitHub Actions executes commands in a step's output, such as `::set-output`. */
export function disarmCommands(text: string, { env }: Io): string {
  if (!env['GITHUB_ACTIONS']) return text;
  return text.replaceAll(/^([^!-~\r\n]*:)(?=:[a-z])|(##)(?=\[)/gim, '$1$2 ');
}

export function createOutput(io: Io, format: CommonOptions['output']) {
  const hasColour = io.isTerminal && !io.env['NO_COLOR'] && io.env['TERM'] !== 'dumb';
  const isData = format === 'json' || format === 'yaml';
  const note = (text: string) => io.stderr(`${plain(text)}\n`);

  function paint(line: Line): string {
    if (typeof line === 'string') return plain(line);
    const text = plain(line.text);
    return hasColour ? `\u001b[${colours[line.tone]}m${text}\u001b[0m` : text;
  }

  function render({ data, names, lines }: View): string {
    if (isData) return dataText(format, data);
    const painted = (format === 'name' ? names : lines).map((line) => `${paint(line)}\n`);
    return disarmCommands(painted.join(''), io);
  }

  function print(view: View): void {
    io.stdout(render(view));
    if (view.note) note(view.note);
  }

  /** Prints text results as they arrive. JSON and YAML are one document with a list of `items`. */
  async function printEach(views: AsyncIterable<View> | Iterable<View>): Promise<void> {
    const items: unknown[] = [];
    for await (const view of views) {
      if (isData) items.push(view.data);
      else print(view);
    }
    if (isData) print({ data: { items }, names: [], lines: [] });
  }

  function fail(failure: Failure): void {
    const all = [failure, ...failure.others];
    // The last one may end with the summary of all.
    const shown =
      all.length > FAILURES_MAX + 1
        ? all.toSpliced(FAILURES_MAX - 1, all.length - FAILURES_MAX)
        : all;
    for (const { message, errors, notes } of shown) {
      note(`error: ${message}`);
      for (const each of errors) note(`  ${`${each.field} ${each.message}`.trim()}`);
      for (const each of notes) note(`  ${each}`);
    }
    if (shown.length < all.length)
      note(`${all.length - shown.length} further errors are not shown.`);
    if (isData) io.stdout(errorText(format, failure));
  }

  return { format, isData, render, print, printEach, note, fail };
}

const toErrorData = ({ code, message, errors, notes }: Failure) => ({
  code,
  detail: message,
  errors,
  notes,
});

export function errorText(format: DataFormat, failure: Failure): string {
  const [error, ...otherErrors] = [failure, ...failure.others].map(toErrorData);
  return dataText(format, { error, ...(otherErrors.length > 0 && { otherErrors }) });
}

function dataText(format: DataFormat, data: unknown): string {
  return format === 'json' ? `${escapeControls(JSON.stringify(data, null, 2))}\n` : toYaml(data);
}

export function toYaml(data: unknown): string {
  // Many tools still read YAML 1.1, in which `on` and `no` without quotes are booleans.
  const document = new Document(data, { aliasDuplicateObjects: false, compat: 'yaml-1.1' });
  visit(document, {
    Scalar: (_, node) => {
      // Escapes only work in double quotes.
      if (escapeControls(String(node.value)) !== String(node.value)) node.type = 'QUOTE_DOUBLE';
    },
  });
  return escapeControls(document.toString({ lineWidth: 0 }));
}
