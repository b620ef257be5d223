/**
 * The identifier of a deployment or database is a plain name, such as `web`, or has the long form
 * `name.namespace`, such as `web.shop-staging`. Neither part can contain a dot.
 */

/** The namespace is null for a plain identifier, which can be in any namespace. */
export function splitIdentifier(identifier: string): {
  readonly name: string;
  readonly namespace: string | null;
} {
  const dot = identifier.indexOf('.');
  if (dot === -1) return { name: identifier, namespace: null };
  return { name: identifier.slice(0, dot), namespace: identifier.slice(dot + 1) };
}

/** The name without the namespace. Objects, containers and labels use it. */
export function shortName(identifier: string): string {
  return splitIdentifier(identifier).name;
}

/** The long form of a short name. */
export function qualifyName(name: string, namespace: string): string {
  return `${name}.${namespace}`;
}

/** Both names that a resource has inside its own namespace: `web` and `web.shop`. */
export function listNameForms(identifier: string, namespace: string): string[] {
  return [shortName(identifier), qualifyName(shortName(identifier), namespace)];
}

/** Whether the name is the resource's identifier, or its long form. */
export function isNameOf(
  name: string,
  { identifier, namespace }: { readonly identifier: string; readonly namespace: string | null },
): boolean {
  if (name === identifier) return true;
  return namespace !== null && name === qualifyName(shortName(identifier), namespace);
}

/** For messages, because people think in names and namespaces: `web in shop`, or a plain `web`. */
export function formatIdentifier(identifier: string): string {
  return identifier.replace('.', ' in ');
}

/** For the commands that messages suggest: `web -n shop`, or a plain `web`. */
export function toNameArguments(identifier: string): string {
  return identifier.replace('.', ' -n ');
}
