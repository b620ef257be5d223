/** Puts the documents of a file in the order in which they are checked. Read next: plan-waits.ts. */
import { fail, ok, type Result, type SpecProblem } from '@windlass/base';
import { qualifyName, shortName } from '@windlass/team-model';
import type { PutSpec } from '../changes/plan-put.ts';
import { databaseNames } from '../spec/index.ts';
import type { DocumentKind } from './types.ts';

export type FileDocument = {
  /** Its position in the request. */
  readonly index: number;
  readonly kind: DocumentKind;
  readonly name: string;
  readonly namespace: string;
  /** Null for a database, and for a body that is not valid. */
  readonly spec: PutSpec | null;
  readonly dependsOn: readonly string[];
};

export type DocumentProblem = SpecProblem & { readonly index: number };

/** For each document, those that must come before it. */
type Graph<Each> = Map<Each, Each[]>;

/**
 * Databases come first. A deployment comes after those in its `dependsOn`. Unless that contradicts
 * it, it also comes after the release for its database, and after the owner of its volume claim.
 * All others keep their order.
 */
export function sortDocuments<Each extends FileDocument>(
  documents: readonly Each[],
): Result<Each[], readonly DocumentProblem[]> {
  const databases = documents.filter(({ kind }) => kind === 'database');
  const deployments = moveBehindReleases(documents.filter(({ kind }) => kind === 'deployment'));
  const all = [...databases, ...deployments];
  const graph: Graph<Each> = new Map(all.map((each) => [each, []]));
  const problems = [
    ...findDuplicates(documents),
    ...documents.flatMap((each) => addDependencies(graph, each, documents)),
  ];
  if (problems.length > 0) return fail(problems);
  for (const isPreferred of [needsReleaseOf, mountsClaimOf]) {
    for (const each of deployments) {
      for (const other of deployments.filter((candidate) => isPreferred(each, candidate)))
        addUnlessCircular(graph, each, other);
    }
  }
  return ok(listDepthFirst(graph, all));
}

/** The document that a name in `dependsOn` means. A plain name is in the same namespace. */
export function findDependency<Each extends Omit<FileDocument, 'spec'>>(
  documents: readonly Each[],
  { namespace }: Pick<FileDocument, 'namespace'>,
  name: string,
): Each | undefined {
  const matches = documents.filter((each) => toLongName(each) === qualify(name, namespace));
  return matches.find(({ kind }) => kind === 'deployment') ?? matches[0];
}

/** Such as `orders.shop`, whichever form it was created with. */
export function toLongName({ name, namespace }: Pick<FileDocument, 'name' | 'namespace'>): string {
  return qualifyName(shortName(name), namespace);
}

/** The long names of the databases that its variables name. */
export function listDatabases({
  spec,
  namespace,
}: Pick<FileDocument, 'spec' | 'namespace'>): string[] {
  return databaseNames(spec ?? {}).map((name) => qualify(name, namespace));
}

/** The claims that it creates. */
export function listOwnClaims(spec: PutSpec | null): string[] {
  return (spec?.volumeClaims ?? []).map(({ name }) => name);
}

/** The claims that it mounts. */
export function listSpecClaims(spec: PutSpec | null): string[] {
  return (spec?.volumes ?? []).flatMap((each) => each.persistentVolumeClaim?.claimName ?? []);
}

function qualify(name: string, namespace: string): string {
  return name.includes('.') ? name : qualifyName(name, namespace);
}

function findDuplicates(documents: readonly FileDocument[]): DocumentProblem[] {
  const groups = Map.groupBy(documents, (each) => `${each.kind} ${toLongName(each)}`);
  return [...groups.values()].flatMap(([first, ...others]) => {
    const message = `is already defined in documents[${first?.index}]`;
    return others.map(({ index }) => ({ index, field: 'name', message }));
  });
}

function addDependencies<Each extends FileDocument>(
  graph: Graph<Each>,
  document: Each,
  documents: readonly Each[],
): DocumentProblem[] {
  const { index, kind, dependsOn } = document;
  if (kind === 'database' && dependsOn.length > 0)
    return [{ index, field: 'dependsOn', message: 'is only allowed for a deployment' }];
  return dependsOn.flatMap((name, position) => {
    const field = `dependsOn[${position}]`;
    const other = findDependency(documents, document, name);
    if (other === undefined) {
      const message = `must name a document that is applied with this one, not ${name}`;
      return { index, field, message };
    }
    const cycle = addUnlessCircular(graph, document, other);
    if (cycle === null) return [];
    const names = [document, ...cycle].map((each) => shortName(each.name));
    return { index, field, message: `must not form a cycle: ${names.join(' -> ')}` };
  });
}

/** @returns null, or the path from `before` back to `after` */
function addUnlessCircular<Each>(graph: Graph<Each>, after: Each, before: Each): Each[] | null {
  const cycle = findPath(graph, before, after, new Set());
  if (cycle === null) graph.get(after)?.push(before);
  return cycle;
}

function findPath<Each>(graph: Graph<Each>, from: Each, to: Each, seen: Set<Each>): Each[] | null {
  if (from === to) return [to];
  seen.add(from);
  for (const next of graph.get(from) ?? []) {
    const rest = seen.has(next) ? null : findPath(graph, next, to, seen);
    if (rest !== null) return [from, ...rest];
  }
  return null;
}

/** Moves each prerequisite forward, so that a release stays ahead of the documents behind it. */
function listDepthFirst<Each>(graph: Graph<Each>, documents: readonly Each[]): Each[] {
  const sorted = new Set<Each>();
  const visit = (document: Each) => {
    if (sorted.has(document)) return;
    const before = new Set(graph.get(document));
    for (const each of documents.filter((other) => before.has(other))) visit(each);
    sorted.add(document);
  };
  for (const each of documents) visit(each);
  return [...sorted];
}

/** Those with a release keep their order, because they would otherwise wait for each other. */
function moveBehindReleases<Each extends FileDocument>(deployments: readonly Each[]): Each[] {
  const placed = deployments.map((deployment, position) => {
    const lastRelease = deployments.findLastIndex((other) => needsReleaseOf(deployment, other));
    // Half a step is right behind the release, and before the next document.
    return { deployment, position: Math.max(position, lastRelease + 0.5) };
  });
  return placed
    .toSorted((left, right) => left.position - right.position)
    .map(({ deployment }) => deployment);
}

function needsReleaseOf(document: FileDocument, other: FileDocument): boolean {
  if (document.spec?.release !== undefined || other.spec?.release === undefined) return false;
  const migrated = listDatabases(other);
  return listDatabases(document).some((name) => migrated.includes(name));
}

function mountsClaimOf({ spec, namespace }: FileDocument, other: FileDocument): boolean {
  const foreign = listSpecClaims(spec).filter((claim) => !listOwnClaims(spec).includes(claim));
  return (
    other.namespace === namespace &&
    listOwnClaims(other.spec).some((claim) => foreign.includes(claim))
  );
}
