/**
 * Lists of users, groups and roles. LDAP distinguished names contain commas. If such a name were
 * split, its part `OU=Groups` would match all other groups too.
 */

/** The attribute types of RFC 4514 that occur in practice. */
const namePart = /^(?:CN|OU|O|DC|UID|L|ST|C)\s*=\s*[^\s=]/i;
const jsonStart = /^\s*\[\s*["\]]/;

/** The items that look like the parts of distinguished names, and all items between them. */
export function findSplitName(items: readonly string[]): readonly string[] {
  if (items.length < 2 || !items.some((item) => namePart.test(item))) return [];
  const hasValue = items.map((item) => item.includes('='));
  return items.slice(hasValue.indexOf(true), hasValue.lastIndexOf(true) + 1);
}

type NameList = {
  readonly names: readonly string[];
  /** Split names, or the whole text if it isn't a valid JSON list of strings. */
  readonly rejected: readonly string[];
};

/** Reads a JSON list, or names that are separated by commas. */
export function parseNameList(text: string): NameList {
  if (jsonStart.test(text)) return parseJsonList(text);
  const items = text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
  const rejected = findSplitName(items);
  const parts = new Set(rejected);
  return { names: items.filter((item) => !parts.has(item)), rejected };
}

function parseJsonList(text: string): NameList {
  const invalid = { names: [], rejected: [text] };
  try {
    const items: readonly unknown[] = JSON.parse(text);
    return items.every((item) => typeof item === 'string')
      ? { names: items, rejected: [] }
      : invalid;
  } catch {
    return invalid;
  }
}
