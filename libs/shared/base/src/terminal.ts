/** Makes untrusted text safe for a terminal. */

/** Characters that move the cursor, start an escape sequence or reorder the text. */
const controls = /(?![\t\n])[\p{Cc}\p{Bidi_Control}]/gu;

/** Control sequences and control strings of ECMA-48, in their 7-bit and 8-bit forms. */
const sequences = new RegExp(
  [
    String.raw`(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]`,
    String.raw`(?:\x1b[\]PX^_]|[\x90\x98\x9d-\x9f])\P{Cc}*(?:\x07|\x1b\\|\x9c)`,
    String.raw`\x1b[ -/]*[0-~]`,
    controls.source,
  ].join('|'),
  'gu',
);

/** Colours, and styles such as bold. Not 5, 6 and 8, which make text blink or hide it. */
const style = String.raw`0?[0-479]?|2\d|[34][0-79]|(?:9|10)[0-7]|[34]8;5;\d+|[34]8;2;\d+;\d+;\d+`;
const styleCountMax = 8;
const colours = new RegExp(`^\u001b\\[(?:${style})(?:;(?:${style})){0,${styleCountMax - 1}}m$`);
const reset = '\u001b[0m';

/**
 * Removes all escape sequences and control characters, except colours, tabs and line breaks.
 * Colours are reset at the end of each line. A sequence that is split between two calls loses its
 * first character, so it has no effect.
 */
export function keepOnlyColours(text: string): string {
  return text.replaceAll(/[^\n]+/g, (line) => {
    let lastColour = reset;
    const kept = line.replace(/\r$/, '').replaceAll(sequences, (sequence) => {
      if (!colours.test(sequence)) return sequence === '\r' ? ' ' : '';
      lastColour = sequence;
      return sequence;
    });
    return lastColour === reset ? kept : `${kept}${reset}`;
  });
}

/** Like `keepOnlyColours`, but also removes the colours. */
export function stripControls(text: string): string {
  return keepOnlyColours(text).replaceAll(sequences, '');
}

/**
 * Writes control characters as `\u009b`, except tabs and line breaks. In JSON, this changes no
 * value. `JSON.stringify` itself only escapes the controls U+0000 to U+001F.
 */
export function escapeControls(text: string): string {
  return text.replaceAll(
    controls,
    (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
