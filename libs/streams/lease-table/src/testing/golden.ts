/** Rows and requests that KCL itself has written, from the files in testdata. */
import { readdirSync, readFileSync } from 'node:fs';
import type { AttributeValue } from '@aws-sdk/client-dynamodb';
import type { DynamodbRow } from '../client/failures.ts';

const folder = new URL('../testdata/', import.meta.url);

export type GoldenRow = { readonly file: string; readonly row: DynamodbRow };

/** All rows of all files. Those of a handover are in their order. */
export function goldenRows(): readonly GoldenRow[] {
  const files = readdirSync(folder).filter((file) => file !== 'kcl351-write-requests.json');
  return files.toSorted().flatMap((file) => extractRows(parse(file)).map((row) => ({ file, row })));
}

export function readGoldenRows(file: string): readonly DynamodbRow[] {
  return extractRows(parse(file));
}

export type KclRequest = {
  readonly kind: string;
  readonly op: string;
  readonly status: number;
  readonly request: Readonly<Record<string, unknown>> & { readonly Item?: DynamodbRow };
};

/** @param kind the `kind` in the file, without spaces at the end */
export function kclRequest(op: string, kind: string): KclRequest {
  const requests: readonly KclRequest[] = JSON.parse(
    readFileSync(new URL('kcl351-write-requests.json', folder), 'utf8'),
  );
  const found = requests.find(
    (request) => request.op === op && request.kind.trim() === kind && request.status === 200,
  );
  if (found === undefined) throw new Error(`no golden ${op} ${kind}`);
  return found;
}

function parse(file: string): unknown {
  return JSON.parse(readFileSync(new URL(file, folder), 'utf8'));
}

function extractRows(content: unknown): readonly DynamodbRow[] {
  if (Array.isArray(content)) return content.filter(isRow);
  if (typeof content === 'object' && content !== null && 'versions' in content) {
    const versions: unknown = content.versions;
    return Array.isArray(versions)
      ? versions.map((version: { row: unknown }) => version.row).filter(isRow)
      : [];
  }
  return [];
}

function isRow(value: unknown): value is Record<string, AttributeValue> {
  return typeof value === 'object' && value !== null;
}
