/**
 * What a user ID may be. IDs are never normalized or case-folded: two IDs are the same user only
 * if they have the same characters. Read next: user-names.ts, which shortens them for people.
 */
import { fail, ok, type Result } from '@windlass/base';

/** In UTF-8. The length of an e-mail address (RFC 5321, section 4.5.3.1.3). */
export const userIdBytesMax = 254;

/** The audit trail has this ID for what Windlass does by itself, so no user may have it. */
export const systemUserId = 'windlass';

/** Controls, the space, and what an address can only have in quotes. Without `,`, IDs fit in lists. */
const excludedAscii = String.raw`\x00-\x20\x7f"(),;<>\[\\\]`;

/**
 * The ASCII part of the rule, for JSON schemas, whose readers may not know Unicode's properties.
 * It leaves `atext` (RFC 5322, section 3.2.3) and `. @ :`. A leading `@` marks a namespace's quota.
 */
export const userIdPattern = `^[^@${excludedAscii}][^${excludedAscii}]*$`;
const userIdExpression = new RegExp(userIdPattern);

/**
 * Characters that have no glyph, or that reorder the text. U+2800 is the blank of Braille. Decoders
 * turn all invalid UTF-8 into U+FFFD, so different IDs would become one if it were allowed.
 */
const invisible = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800\ufffc\ufffd]/gu;

/** Completes "must be …". */
export const userIdForm =
  'a name or e-mail address in UTF-8, without spaces, invisible characters, a leading @, or any of " ( ) , ; < > [ \\ ]';

/** The unchanged ID, or the rule that it breaks, such as `must be at most 254 bytes long`. */
export function parseUserId(text: string): Result<string, string> {
  if (new TextEncoder().encode(text).length > userIdBytesMax) {
    return fail(`must be at most ${userIdBytesMax} bytes long`);
  }
  if (text === systemUserId) return fail(`must not be ${systemUserId}, which is reserved`);
  const hasInvisible = text.search(invisible) !== -1;
  return userIdExpression.test(text) && !hasInvisible ? ok(text) : fail(`must be ${userIdForm}`);
}

/** Writes invisible characters as `\u{200b}`. It changes no valid ID, and the result imitates none. */
export function escapeInvisible(text: string): string {
  return text.replaceAll(invisible, (found) => `\\u{${found.codePointAt(0)?.toString(16)}}`);
}
