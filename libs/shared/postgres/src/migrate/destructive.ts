/**
 * Finds statements in a migration that may delete data. The check is strict on purpose: a false
 * alarm costs a `-- destructive:` comment and a flag, a missed statement costs data.
 */

const destructiveForms: readonly RegExp[] = [
  /\bDROP\s+(?:TABLE|SCHEMA|DATABASE|TYPE|SEQUENCE|DOMAIN|MATERIALIZED\s+VIEW|OWNED)\b/i,
  // ALTER TABLE … DROP [COLUMN] name: the word COLUMN is optional.
  /\bALTER\s+TABLE\b[^;]*\bDROP\s+(?!CONSTRAINT\b|DEFAULT\b|NOT\s+NULL\b|EXPRESSION\b|IDENTITY\b)\w+/i,
  /\bALTER\s+(?:COLUMN\s+)?\S+\s+(?:SET\s+DATA\s+)?TYPE\b/i,
  /(?:^|[;$\s])TRUNCATE\s+(?:TABLE\b|ONLY\b|(?!ON\b)\w)/i,
  /\bDELETE\s+FROM\b/i,
];

/** The first part of the SQL that may delete data, for the error message. Null if there is none. */
export function findDestructive(sql: string): string | null {
  const code = withoutComments(sql);
  for (const form of destructiveForms) {
    const found = form.exec(code);
    if (found !== null) return found[0].trim().replace(/\s+/g, ' ');
  }
  return null;
}

/** A comment marker in a string literal hides the rest of its line, but only from this check. */
function withoutComments(sql: string): string {
  return sql.replace(/\/\*[\s\S]*?\*\//g, ' ').replace(/--[^\n]*/g, ' ');
}
