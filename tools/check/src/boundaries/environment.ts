/** Each program reads the environment in one place, so that it reports all problems at startup. */
import ts from 'typescript';
import type { Finding } from '../finding.ts';
import { getLine, type ParsedModule, walkNodes } from '../syntax.ts';
import type { Project } from '../workspace.ts';
import { getKind, Kind } from './import-rules.ts';

/** Files that can read variables. */
const readerPaths = /(?:^|\/)src\/(?:[a-z-]+\/)*config\.ts$/;
/** Files that can pass the whole environment to a reader: `{ env: process.env }`. */
const starterPaths = /(?:^|\/)src\/(?:[a-z-]+\/)*main\.ts$/;

export function environmentFindings(project: Project, module: ParsedModule): readonly Finding[] {
  const kind = getKind(project);
  const findings: Finding[] = [];
  for (const node of walkNodes(module)) {
    if (!readsEnvironment(node) || mayRead(node, module.path, kind)) continue;
    const message = 'only config.ts may read the environment (main.ts may pass it on)';
    findings.push({ path: module.path, line: getLine(module, node), message });
  }
  return findings;
}

function mayRead(node: ts.Node, path: string, kind: Kind | null): boolean {
  // The proxy belongs to the machine, and also applies to programs that use kinesis-consumer.
  if (path === 'libs/shared/proxy/src/index.ts') return true;
  // A library can contain a program in a folder of its own, such as the migrations.
  const isLibraryProgram = kind === Kind.Library && /\/src\/.+\//.test(path);
  if (kind !== Kind.App && kind !== Kind.SinglePod && !isLibraryProgram) return false;
  return readerPaths.test(path) || (starterPaths.test(path) && isPassedOn(node));
}

function isPassedOn(node: ts.Node): boolean {
  return ts.isPropertyAssignment(node.parent) && node.parent.initializer === node;
}

/** `process.env`, `process['env']`, `const { env } = process`, `import { env } from 'node:process'`. */
function readsEnvironment(node: ts.Node): boolean {
  if (ts.isPropertyAccessExpression(node)) {
    return node.name.text === 'env' && isProcess(node.expression);
  }
  if (ts.isElementAccessExpression(node)) {
    const { argumentExpression: key } = node;
    return ts.isStringLiteralLike(key) && key.text === 'env' && isProcess(node.expression);
  }
  if (ts.isBindingElement(node)) {
    const name = node.propertyName ?? node.name;
    const declaration = node.parent.parent;
    return (
      ts.isIdentifier(name) &&
      name.text === 'env' &&
      ts.isVariableDeclaration(declaration) &&
      declaration.initializer !== undefined &&
      isProcess(declaration.initializer)
    );
  }
  return ts.isImportSpecifier(node) && (node.propertyName ?? node.name).text === 'env'
    ? isFromProcess(node)
    : false;
}

function isProcess(expression: ts.Expression): boolean {
  if (ts.isPropertyAccessExpression(expression)) return expression.name.text === 'process';
  return ts.isIdentifier(expression) && expression.text === 'process';
}

function isFromProcess(specifier: ts.ImportSpecifier): boolean {
  const { moduleSpecifier } = specifier.parent.parent.parent;
  return ts.isStringLiteral(moduleSpecifier) && /^(?:node:)?process$/.test(moduleSpecifier.text);
}
