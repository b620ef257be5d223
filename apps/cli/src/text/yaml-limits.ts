/**
 * Parses YAML within limits. Each one is checked before the step that it protects, so a refusal is
 * cheap. They are far above real files: the API accepts 500 documents, 100,000 values and 4 MiB.
 */
import { fillText, type GetValue } from '@windlass/api-client';
import {
  Composer,
  CST,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  Lexer,
  Parser,
  type YAMLMap,
} from 'yaml';

export const yamlLimits = {
  files: 1_000,
  /** In one file. */
  lines: 200_000,
  /** Keys and values, in all files together. An alias counts as what it stands for. */
  nodes: 200_000,
  /** Likewise, their characters. */
  length: 4 * 1_024 * 1_024,
  /** Of one map or list. */
  entries: 2_000,
  depth: 64,
  /** In one document. The parser searches for the anchor of each. */
  aliases: 10_000,
} as const;

/** What the files of one command have used so far. */
export type YamlUsage = { nodes: number; length: number };

/** `offset` is its place in the text. */
export class YamlProblem extends Error {
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

const tooManyNodes = `The files have more than ${yamlLimits.nodes} keys and values`;
const tooDeep = `Maps and lists are nested more than ${yamlLimits.depth} levels deep`;

/** Parses one document at a time. Each may have `errors`. @throws YamlProblem */
export function parseYaml(text: string): Iterable<Document.Parsed> {
  const lineBreak = text.matchAll(/\n/g).drop(yamlLimits.lines).next().value;
  if (lineBreak !== undefined)
    throw new YamlProblem(`A file has more than ${yamlLimits.lines} lines`, lineBreak.index);
  checkTokens(text);
  // The parser's own check for repeated keys takes quadratic time.
  return new Composer({ merge: true, logLevel: 'error', uniqueKeys: false }).compose(
    parseTokens(text),
  );
}

/** This needs no memory, unlike parsing. It also finds what a copy from a web page has left. */
function checkTokens(text: string): void {
  let [offset, nodes] = [0, 0];
  /** The last token that shows where a scalar stands. */
  let previous: CST.TokenType | null = null;
  let isScalarNext = false;
  for (const token of new Lexer().lex(text)) {
    const type = isScalarNext ? 'scalar' : CST.tokenType(token);
    if (isScalarNext && previous !== 'block-scalar-header')
      checkPlainScalar(token, offset, previous);
    isScalarNext = !isScalarNext && token === CST.SCALAR;
    if (isScalarNext || type === 'doc-mode' || type === 'flow-error-end') continue;
    if (/scalar$|^alias$|^flow-.*-start$|^seq-item-ind$|^doc-start$/.test(type ?? '')) nodes += 1;
    if (nodes > yamlLimits.nodes) throw new YamlProblem(tooManyNodes, offset);
    const isInHeader = previous === 'block-scalar-header' && type !== 'scalar';
    if (type !== 'space' && !isInHeader) previous = type;
    offset += token.length;
  }
}

function checkPlainScalar(text: string, offset: number, previous: CST.TokenType | null): void {
  const fenceAt = text.search(/^```/m);
  if (fenceAt >= 0)
    throw new YamlProblem('Remove the code fence of Markdown (```)', offset + fenceAt);
  // Inside a value, a no-break space is ordinary text.
  const misplaced = previous === 'map-value-ind' ? /^\u00a0|\u00a0$|\n *\u00a0/ : /\u00a0/;
  const spaceAt = text.search(previous === 'seq-item-ind' ? /^\u00a0|\u00a0$|:\u00a0/ : misplaced);
  if (spaceAt < 0) return;
  const message = 'Replace the no-break space (U+00A0) with an ordinary one, or quote the text';
  throw new YamlProblem(message, offset + text.indexOf('\u00a0', spaceAt));
}

function* parseTokens(text: string): Generator<CST.Token> {
  const parser = new Parser();
  for (const token of new Lexer().lex(text)) {
    yield* parser.next(token);
    const { stack, offset } = parser;
    if (stack.length > yamlLimits.depth) throw new YamlProblem(tooDeep, offset);
    if (stack.some((open) => 'items' in open && open.items.length > yamlLimits.entries))
      throw new YamlProblem(`A map or list has more than ${yamlLimits.entries} entries`, offset);
  }
  yield* parser.end();
}

type Size = YamlUsage & { readonly depth: number };

/** Adds the document's size, as if its aliases and placeholders were replaced. @throws YamlProblem */
export function addUsage(usage: YamlUsage, document: Document, getValue: GetValue): void {
  /** Null while the anchor's own node is being measured. */
  const anchors = new Map<string, Size | null>();
  let aliases = 0;

  function measure(node: unknown): Size {
    if (!isNode(node)) return { nodes: 0, length: 0, depth: 0 };
    const offset = node.range?.[0] ?? 0;
    if (isAlias(node)) {
      aliases += 1;
      const size = anchors.get(node.source);
      if (aliases > yamlLimits.aliases)
        throw new YamlProblem(`A document has more than ${yamlLimits.aliases} aliases`, offset);
      if (size === null) throw new YamlProblem(`The anchor ${node.source} contains itself`, offset);
      // The parser reports an alias without an anchor.
      return size ?? measure(null);
    }
    if (node.anchor) anchors.set(node.anchor, null);
    if (isMap(node)) checkKeys(node);
    const items = isCollection(node) ? node.items : [];
    const parts = items.flatMap((item) => (isPair(item) ? [item.key, item.value] : [item]));
    const length = isScalar(node) ? measureText(String(node.value), getValue) : 0;
    const size = parts.map(measure).reduce(addPart, { nodes: 1, length, depth: 1 });
    checkSize(usage, size, offset);
    if (node.anchor) anchors.set(node.anchor, size);
    return size;
  }

  const { nodes, length } = measure(document.contents);
  usage.nodes += nodes;
  usage.length += length;
}

function checkKeys({ items }: YAMLMap): void {
  const seen = new Set<unknown>();
  for (const key of items.map((item) => item.key).filter(isScalar)) {
    const offset = key.range?.[0] ?? 0;
    if (seen.has(key.value)) throw new YamlProblem('Map keys must be unique', offset);
    seen.add(key.value);
  }
}

function measureText(text: string, getValue: GetValue): number {
  let filled = 0;
  const rest = fillText(text, (key) => {
    filled += getValue(key)?.length ?? 0;
    return '';
  });
  return rest.length + filled;
}

function addPart(sum: Size, part: Size): Size {
  const depth = Math.max(sum.depth, part.depth + 1);
  return { nodes: sum.nodes + part.nodes, length: sum.length + part.length, depth };
}

function checkSize(usage: YamlUsage, { nodes, length, depth }: Size, offset: number): void {
  const expanded = 'with their aliases and placeholders replaced';
  if (depth > yamlLimits.depth) throw new YamlProblem(tooDeep, offset);
  if (usage.nodes + nodes > yamlLimits.nodes)
    throw new YamlProblem(`${tooManyNodes}, ${expanded}`, offset);
  if (usage.length + length > yamlLimits.length)
    throw new YamlProblem(`The files have more than 4 MiB of text, ${expanded}`, offset);
}
