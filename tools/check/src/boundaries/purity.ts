/** A pure package has no I/O, clock, randomness or waiting. Its results depend only on its inputs. */
import ts from 'typescript';
import type { Finding } from '../finding.ts';
import { getLine, type ParsedModule, walkNodes } from '../syntax.ts';
import { isReference } from './references.ts';

/** Names that give access to the outside world. */
const impureGlobals: ReadonlySet<string> = new Set([
  'process',
  'global',
  'globalThis',
  'console',
  'performance',
  'crypto',
  'fetch',
  'WebSocket',
  'Worker',
  'Promise',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'require',
]);

export function purityFindings(module: ParsedModule): readonly Finding[] {
  const findings: Finding[] = [];
  for (const node of walkNodes(module)) {
    const what = findImpurity(node);
    if (what !== null) {
      const message = `a pure package may not use ${what}`;
      findings.push({ path: module.path, line: getLine(module, node), message });
    }
  }
  return findings;
}

function findImpurity(node: ts.Node): string | null {
  if (ts.isAwaitExpression(node) || (ts.isForOfStatement(node) && node.awaitModifier)) {
    return 'await';
  }
  if (node.kind === ts.SyntaxKind.AsyncKeyword) return 'async';
  if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
    return 'import()';
  }
  if (!ts.isIdentifier(node) || !isReference(node)) return null;
  if (impureGlobals.has(node.text)) return node.text;
  if (node.text === 'Math') return usesMember(node, ['random']) ? 'Math.random' : null;
  if (node.text === 'Date') return isDateConversion(node) ? null : 'the clock (Date)';
  return null;
}

/** True if the code uses one of the members, or passes on the whole object. */
function usesMember(node: ts.Identifier, members: readonly string[]): boolean {
  const { parent } = node;
  if (!ts.isPropertyAccessExpression(parent) || parent.expression !== node) return true;
  return members.includes(parent.name.text);
}

/** `new Date(value)`, `Date.parse(text)` and `Date.UTC(…)` don't read the clock. */
function isDateConversion(node: ts.Identifier): boolean {
  const { parent } = node;
  if (ts.isNewExpression(parent) && parent.expression === node) {
    return (parent.arguments ?? []).length > 0;
  }
  if (ts.isBinaryExpression(parent)) {
    return parent.operatorToken.kind === ts.SyntaxKind.InstanceOfKeyword;
  }
  return (
    ts.isPropertyAccessExpression(parent) &&
    parent.expression === node &&
    ['parse', 'UTC'].includes(parent.name.text)
  );
}
