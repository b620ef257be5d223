/** One document in the format of `windlass apply -f`: its kind and name, and the body of a PUT. */
import { compareText, fail, isObject, ok, type Result } from '@windlass/base';
import { isPair, LineCounter, type Pair, parseAllDocuments, stringify, visit } from 'yaml';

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
  if (typeof name === 'string' && name !== '') return ok({ name, body });
  return fail(`The first field must be "${kind}: NAME".`);
}

export function formatDocument(kind: 'deployment' | 'database', document: YamlDocument): string {
  // As in an export. The API returns fields sorted by their length.
  const first = ['name', kind, 'namespace', 'image', 'replicas'].toReversed();
  const sortMapEntries = (a: Pair, b: Pair) =>
    first.indexOf(String(b.key)) - first.indexOf(String(a.key)) ||
    compareText(String(a.key), String(b.key));
  return stringify({ [kind]: document.name, ...document.body }, { lineWidth: 0, sortMapEntries });
}
