/** Prints the result of `apply --dry-run`. */

import type { Schemas } from '@windlass/api-client';
import { type Failure, throwIfAny } from '../../failure.ts';
import type { View } from '../../output.ts';
import type { Session } from '../../session.ts';
import { type Document, formatDocument } from '../../text/documents.ts';
import { formatFields } from '../../text/lines.ts';
import { describePause, dryRunView } from '../deployments/deployments.ts';
import { locate } from './files.ts';
import { noteFindings, noteLeftovers, throwIfRejected } from './send-file.ts';

type Checked = Schemas['FileDryRun']['documents'][number];

/** @throws Failure if the real command would fail */
export async function printDryRun(
  session: Session,
  documents: readonly Document[],
  dryRun: Schemas['FileDryRun'],
): Promise<void> {
  const { out } = session;
  const valid = dryRun.documents.filter(
    ({ problems, result }) => problems.length === 0 && result !== null,
  );
  noteFindings(session, valid);
  const views: View[] = [];
  const paused: Failure[] = [];
  for (const checked of valid) {
    const document = documents[checked.index];
    if (document === undefined) continue;
    const view = toView(session, document, checked);
    if (checked.isPaused) paused.push(locate(describePause(session, checked.name, view), document));
    else views.push(view);
  }
  // JSON and YAML are one document, which is either the list or the error.
  if (!out.isData || (dryRun.valid && paused.length === 0)) await out.printEach(views);
  noteLeftovers(session, dryRun.leftovers);
  throwIfRejected(session, documents, dryRun.documents);
  throwIfAny(paused);
}

function toView(session: Session, document: Document, checked: Checked): View {
  const { name, isNew, changed, result, warnings, waitsFor, message } = checked;
  if (result === null) throw new Error('a valid document has no result');
  if ('operations' in result) return toDatabaseView(document, isNew, result);
  // After a failed revision, the running spec gets a new one, which clears the failure.
  const isRepeat = changed && result.changes.length === 0 && result.diff.length === 0;
  const verb = isRepeat ? 'applied again' : 'updated';
  const view = dryRunView(session, name, isNew ? 'created' : verb, result);
  const data = { deployment: name, ...result, warnings, waitsFor };
  return {
    ...view,
    data,
    lines: [...view.lines, ...(waitsFor.length > 0 ? [`  ${message}.`] : [])],
  };
}

function toDatabaseView(
  document: Document,
  isNew: boolean,
  dryRun: Schemas['DatabaseDryRun'],
): View {
  const { name, body } = document;
  const changes = [
    ...dryRun.operations.map(
      ({ type, change }) => `${type}: ${formatFields(type === 'create' ? body : change)}`,
    ),
    formatFields(dryRun.settings),
  ].filter(Boolean);
  const result = changes.length === 0 ? 'unchanged' : `would be ${isNew ? 'created' : 'updated'}`;
  const lines = [
    `${formatDocument(document)} ${result}`,
    ...changes.map((change) => `  ${change}`),
  ];
  return { data: { database: name, ...dryRun }, names: [`database/${name}`], lines };
}
