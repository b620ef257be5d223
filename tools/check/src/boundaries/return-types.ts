/**
 * An exported function declares its return type, so that a caller needn't read its body.
 * oxlint's `explicit-module-boundary-types` can only exempt functions by a list of their names.
 */
import ts from 'typescript';
import type { Finding } from '../finding.ts';
import { getLine, type ParsedModule, walkNodes } from '../syntax.ts';

type FunctionNode = ts.FunctionDeclaration | ts.FunctionExpression | ts.ArrowFunction;
type NamedFunction = { readonly name: string; readonly node: FunctionNode };

export function returnTypeFindings(module: ParsedModule): readonly Finding[] {
  const factories = findFactoryNames(module);
  return listExportedFunctions(module)
    .filter(({ node }) => node.type === undefined)
    .filter(({ name }) => !isComponent(module, name) && !factories.has(name))
    .filter(({ node }) => !isSchemaBuilder(node))
    .map(({ name, node }) => ({
      path: module.path,
      line: getLine(module, node),
      message: `${name} is exported, so it must declare its return type`,
    }));
}

function listExportedFunctions({ source: { statements } }: ParsedModule): readonly NamedFunction[] {
  const listedNames = new Set(statements.flatMap(listExportedNames));
  return statements.flatMap((statement) =>
    listFunctions(statement).filter(
      ({ name }) => hasExportKeyword(statement) || listedNames.has(name),
    ),
  );
}

/** The local names in a statement such as `export { open, close as stop }`. */
function listExportedNames(statement: ts.Statement): readonly string[] {
  if (!ts.isExportDeclaration(statement) || statement.moduleSpecifier !== undefined) return [];
  const { exportClause } = statement;
  if (exportClause === undefined || !ts.isNamedExports(exportClause)) return [];
  return exportClause.elements.map(({ name, propertyName }) => (propertyName ?? name).text);
}

function hasExportKeyword(statement: ts.Statement): boolean {
  const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : undefined;
  return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) ?? false;
}

/** Leaves out a constant with a type of its own, because that type includes the return type. */
function listFunctions(statement: ts.Statement): readonly NamedFunction[] {
  if (ts.isFunctionDeclaration(statement)) {
    return [{ name: statement.name?.text ?? 'default', node: statement }];
  }
  if (!ts.isVariableStatement(statement)) return [];
  return statement.declarationList.declarations.flatMap(({ name, type, initializer }) => {
    if (type !== undefined || initializer === undefined) return [];
    const isFunction = ts.isArrowFunction(initializer) || ts.isFunctionExpression(initializer);
    return isFunction ? [{ name: name.getText(), node: initializer }] : [];
  });
}

function isComponent(module: ParsedModule, name: string): boolean {
  return module.path.endsWith('.tsx') && /^[A-Z]/.test(name);
}

/** The functions whose result the module names, as in `type Store = ReturnType<typeof open>`. */
function findFactoryNames(module: ParsedModule): ReadonlySet<string> {
  const names = new Set<string>();
  for (const node of walkNodes(module)) {
    if (!ts.isTypeQueryNode(node) || !isReturnTypeReference(node.parent)) continue;
    const alias = ts.findAncestor(node, ts.isTypeAliasDeclaration);
    if (alias !== undefined) names.add(node.exprName.getText());
  }
  return names;
}

function isReturnTypeReference(node: ts.Node): boolean {
  return ts.isTypeReferenceNode(node) && node.typeName.getText() === 'ReturnType';
}

/**
 * True if the function ends by returning a TypeBox schema, such as `Type.Object(…)`. The types of
 * requests and responses are inferred from the schema, so a return type would have to repeat it.
 */
function isSchemaBuilder(node: FunctionNode): boolean {
  const result = findResult(node);
  if (result === undefined || !ts.isCallExpression(result)) return false;
  const callee = result.expression;
  return ts.isPropertyAccessExpression(callee) && callee.expression.getText() === 'Type';
}

/** The expression that the function returns at its end. */
function findResult({ body }: FunctionNode): ts.Expression | undefined {
  if (body === undefined || !ts.isBlock(body)) return body;
  const last = body.statements.at(-1);
  return last !== undefined && ts.isReturnStatement(last) ? last.expression : undefined;
}
