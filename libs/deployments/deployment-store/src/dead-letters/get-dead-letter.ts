/** Reads a dead letter, even if it was replayed or dropped. */
import { isUuid } from '@windlass/base';
import type { Postgres, Scope } from '@windlass/postgres';
import { inScope, queryOne, scopeValues } from '@windlass/postgres/sql';
import {
  type DeadLetterRow,
  deadLetterColumns,
  lettersWithNamespace,
  toDeadLetterRecord,
} from './dead-letter-record.ts';
import type { DeadLetterRecord } from './dead-letters.ts';

export async function getDeadLetter(
  { prisma }: Postgres,
  scope: Scope,
  id: string,
): Promise<DeadLetterRecord | null> {
  if (!isUuid(id)) return null;
  const row = await queryOne<DeadLetterRow>(prisma, letterStatement, ...scopeValues(scope), id);
  return row === null ? null : toDeadLetterRecord(row);
}

const letterStatement = `
SELECT ${deadLetterColumns} FROM ${lettersWithNamespace} l WHERE id = $4 AND ${inScope('l')}`;
