/** Turns ANSI colours into class names. Only six hues are used, so that all text is legible. */
import { keepOnlyColours } from '@windlass/base';

/** The classes apply from `start` to the next style. */
export type Style = { readonly start: number; readonly className: string };

/** By ANSI number. Black and white would be invisible in one of the two schemes. */
const hues = ['', 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', ''];
const sequence = new RegExp(String.raw`\x1b\[([\d;]*)m`);
const plain = { hue: '', background: '', weight: '' };
const noStyles: readonly Style[] = [];
/** Most programs write no colours to a pipe. This finds the level in text, logfmt and JSON. */
const errorLevel = /^(?:panic:|.{0,60}?\b(?:FATAL|PANIC|ERROR|level"?[=:] ?"?(?:fatal|error))\b)/;
const errorStyles: readonly Style[] = [{ start: 0, className: 'red' }];

/** The text has no escape sequences, and no control characters except tabs. */
export function parseColours(line: string): { text: string; styles: readonly Style[] } {
  let [text = '', ...parts] = keepOnlyColours(line).split(sequence);
  if (parts.length === 0) return { text, styles: errorLevel.test(text) ? errorStyles : noStyles };
  const styles: Style[] = [];
  let pen = plain;
  for (let index = 0; index < parts.length; index += 2) {
    const codes = `${parts[index]}`.split(';').map(Number);
    while (codes.length > 0) pen = { ...pen, ...takeCode(codes) };
    // A background would spoil the contrast, so it colours the text instead.
    const className = `${pen.hue || pen.background} ${pen.weight}`.trim();
    styles.push({ start: text.length, className });
    text += parts[index + 1];
  }
  return { text, styles };
}

function takeCode(codes: number[]): Partial<typeof plain> {
  const code = codes.shift() ?? 0;
  if (code === 0) return plain;
  if (code < 30)
    return { 1: { weight: 'bold' }, 2: { weight: 'dim' }, 22: { weight: '' } }[code] ?? {};
  const hue = hues[code % 10 === 8 ? takeExtendedColour(codes) : code % 10] ?? '';
  if (code === 90) return { hue: 'dim' };
  return code < 40 || (code > 90 && code < 100) ? { hue } : { background: hue };
}

/** The nearest basic colour for `5;index` or `2;red;green;blue`. */
function takeExtendedColour(codes: number[]): number {
  if (codes.shift() === 2) return findNearest(codes.splice(0, 3));
  const index = codes.shift() ?? 0;
  if (index < 16) return index % 8;
  if (index > 231) return 0;
  // The colour cube of xterm.
  const levels = [36, 6, 1].map((step) => Math.floor((index - 16) / step) % 6);
  return findNearest(levels.map((level) => level && 55 + level * 40));
}

function findNearest(channels: readonly number[]): number {
  const [low, high] = [Math.min(...channels), Math.max(...channels)];
  if (high - low < 48) return 0;
  return channels.reduce((sum, each, bit) => sum + (each > (low + high) / 2 ? 2 ** bit : 0), 0);
}
