/** Adapts the documents of an application's file to a preview. */
import { mapDatabaseVariables } from '@windlass/api-client';
import { shortName, splitIdentifier } from '@windlass/team-model';
import { Failure, throwIfAny } from '../failure.ts';
import type { Document } from './documents.ts';

/** From --restore, by the name of the database. */
export type Restores = ReadonlyMap<string, { readonly store: string; readonly archive: string }>;

/** @throws Failure for each namespace that they name, because a preview can get any of its pool */
export function assertNoNamespaces(documents: readonly Document[]): void {
  const failures = documents.flatMap((document) =>
    listCorrections(document).map((correction) => {
      const detail = `A preview's file can't name a namespace. ${correction}`;
      return new Failure('usage', detail).at(document.location);
    }),
  );
  throwIfAny(failures);
}

function listCorrections({ name, body }: Document): string[] {
  const names = new Set([name]);
  mapDatabaseVariables(body, (variable, database) => {
    names.add(database);
    return variable;
  });
  const corrections = [...names]
    .filter((each) => splitIdentifier(each).namespace !== null)
    .map((each) => `Replace "${each}" with "${shortName(each)}".`);
  return 'namespace' in body ? ['Remove the field "namespace".', ...corrections] : corrections;
}

/** It would copy production's data. Only --restore fills a preview's database. */
export function omitRestore(document: Document): Document {
  if (document.kind !== 'database') return document;
  const { restore: _restore, ...body } = document.body;
  return { ...document, body };
}

/** @throws Failure if the documents don't have one of the databases, or not its version */
export function assertRestorable(documents: readonly Document[], restores: Restores): void {
  for (const name of restores.keys()) {
    const database = documents.find((each) => each.kind === 'database' && each.name === name);
    if (database === undefined)
      throw new Failure('usage', `--restore: The files have no database "${name}".`);
    if (database.body['version'] !== undefined) continue;
    const detail = `--restore needs the field "version" in the database "${name}". Set it to the archive's major version, such as 17.`;
    throw new Failure('usage', detail).at(database.location);
  }
}

export function addRestore(document: Document, restores: Restores): Document {
  const restore = restores.get(document.name);
  if (document.kind !== 'database' || restore === undefined) return document;
  return { ...document, body: { ...document.body, restore } };
}
