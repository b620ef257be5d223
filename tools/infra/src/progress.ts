/** Shows progress: one updating line in a terminal, or an occasional new line in a log. */

export type Output = { readonly isTTY?: boolean; readonly write: (text: string) => unknown };

export type Progress = {
  /** Shows the current step. Can be called as often as you like. */
  readonly show: (text: string) => void;
  /** Clears the line in a terminal, before other output. */
  readonly clear: () => void;
};

/** Often enough to show that the task is still running, without flooding the log. */
const logEveryMs = 20_000;
const lineWidthMax = 78;

export function createProgress(
  output: Output,
  nowMs: () => number = () => performance.now(),
): Progress {
  const isTerminal = output.isTTY === true;
  let shown = '';
  let loggedMs = Number.NEGATIVE_INFINITY;
  return {
    show: (text) => {
      const line = text.slice(0, lineWidthMax);
      if (line === shown) return;
      if (isTerminal) output.write(`\r\u001B[2K${line}`);
      else if (nowMs() - loggedMs < logEveryMs) return;
      else output.write(`${line}\n`);
      shown = line;
      loggedMs = nowMs();
    },
    clear: () => {
      if (isTerminal && shown !== '') output.write('\r\u001B[2K');
      shown = '';
    },
  };
}
