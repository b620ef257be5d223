const part = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|([^\s'"\\])/g;
const word = new RegExp(`(?:${part.source})+`, 'g');

function unquote(_: string, single?: string, double?: string, escaped?: string, plain = '') {
  return single ?? double?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped ?? plain;
}

/** Splits a command as a shell does, but expands nothing. Null if a quote isn't closed. */
export function splitWords(text: string): string[] | null {
  if (text.replaceAll(word, '').trim() !== '') return null;
  return (text.match(word) ?? []).map((each) => each.replaceAll(part, unquote));
}
