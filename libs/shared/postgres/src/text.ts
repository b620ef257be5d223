/** Text that PostgreSQL can't store in text and jsonb: NUL characters and unpaired surrogates. */
import { createUnstorableTextError } from './errors.ts';

/** JSON.stringify escapes both of them, but never a valid pair of surrogates. */
const unstorableEscape = /(?<!\\)(?:\\\\)*\\u(?:0000|d[89a-f])/;

/** JSON of data from a caller. @throws `validation-failed` if it can't be stored */
export function toStrictJson(value: unknown): string {
  const json = JSON.stringify(value);
  if (unstorableEscape.test(json)) throw createUnstorableTextError();
  return json;
}

/** JSON of data from the cluster or Windlass. Characters that can't be stored become U+FFFD. */
export function toSanitizedJson(value: unknown): string {
  const json = JSON.stringify(value);
  if (!unstorableEscape.test(json)) return json;
  return JSON.stringify(value, (_key, item: unknown) =>
    typeof item === 'string' ? item.toWellFormed().replaceAll('\0', '\uFFFD') : item,
  );
}

/** Enough for any readable error message. */
const messageLengthMax = 4_096;

export function truncateMessage(message: string): string {
  return message.length <= messageLengthMax
    ? message
    : `${message.slice(0, messageLengthMax - 1)}…`;
}
