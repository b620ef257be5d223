/**
 * The column with the facts beside a message: `health_facts` and `error_facts`.
 *
 * During an upgrade and after a rollback, an older worker replaces the message, but doesn't know
 * this column. So the facts are stored with a copy of their message, and only count beside it.
 */
import { fromJson } from '@windlass/postgres/sql';

type Stored<Facts> = { readonly message: string; readonly facts: Facts };

/** Null without facts, which is the usual case. */
export function toStoredFacts<Facts extends object>(
  message: string,
  facts: Facts,
): Stored<Facts> | null {
  return Object.keys(facts).length === 0 ? null : { message, facts };
}

/** Empty if there are none, or if they belong to an earlier message. */
export function readStoredFacts<Facts>(message: string, column: unknown): Partial<Facts> {
  const stored: Stored<Facts> | null = fromJson(column);
  return stored?.message === message ? stored.facts : {};
}
