/** One document in the format of `windlass apply -f`: its kind and name, and the body of a PUT. */
import { escapePlaceholders, fillPlainText, mapPlainTexts } from '@windlass/api-client';
import { fail, isObject, ok, type Result } from '@windlass/base';
import { isPair, LineCounter, parseAllDocuments, stringify, visit } from 'yaml';

export type YamlDocument = {
  readonly name: string;
  readonly body: Readonly<Record<string, unknown>>;
};

/** As in the CLI, their values need no quotes. YAML would turn the version 17.10 into 17.1. */
const textFields =
  /^(?:deployment|database|namespace|name|value|version|cpu|memory|command|args|config|files|nodeSelector|\w*(?:[lL]abels|[aA]nnotations))$/;

/** The error is a sentence, with the line if it is about one. */
export function parseDocument(
  kind: 'deployment' | 'database',
  text: string,
): Result<YamlDocument, string> {
  const lineCounter = new LineCounter();
  const options = { merge: true, prettyErrors: false, logLevel: 'error', lineCounter } as const;
  const [document, second] = parseAllDocuments(text, options);
  const [error] = document?.errors ?? [];
  if (error) return fail(`Line ${lineCounter.linePos(error.pos[0]).line}: ${error.message}.`);
  if (second) return fail('Enter one document at a time. The command below accepts several.');
  visit(document ?? null, {
    Scalar: (_, node, path) => {
      const isText = path
        .slice(-3)
        .some((parent) => isPair(parent) && textFields.test(String(parent.key)));
      if (isText && ['number', 'boolean'].includes(typeof node.value)) node.value = node.source;
    },
  });
  let root: unknown;
  try {
    root = document?.toJS();
  } catch (cause) {
    // An alias without its anchor.
    return fail(`${cause instanceof Error ? cause.message : String(cause)}.`);
  }
  const { [kind]: name, ...body } = isObject(root) ? root : {};
  if (typeof name !== 'string' || name === '')
    return fail(`The first field must be "${kind}: NAME".`);
  const problems: string[] = [];
  const unescaped = mapPlainTexts(body, (written, field) => {
    const { text: plain, unset } = fillPlainText(written, () => undefined);
    problems.push(
      ...unset.map(
        (each) => `${field} contains ${each}. Replace it, or write $${each} to keep the text.`,
      ),
    );
    return plain;
  });
  return problems[0] === undefined ? ok({ name, body: unescaped }) : fail(problems[0]);
}

export function formatDocument(kind: 'deployment' | 'database', document: YamlDocument): string {
  return stringify(
    { [kind]: document.name, ...escapePlaceholders(document.body) },
    { lineWidth: 0 },
  );
}
