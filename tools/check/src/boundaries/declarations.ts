/** Checks the package.json files: tags, folders, versions, and no circular dependencies. */
import type { Finding } from '../finding.ts';
import type { Project } from '../workspace.ts';
import { getKind, Kind, libraryFolders } from './import-rules.ts';

export function declarationFindings(projects: readonly Project[]): readonly Finding[] {
  const byName = new Map(projects.map((project) => [project.name, project]));
  return [
    ...projects.flatMap(layoutFindings),
    ...versionFindings(projects),
    ...cycleFindings(projects, byName),
  ];
}

/** The import rules depend on a project's tag and folder. */
function layoutFindings(project: Project): readonly Finding[] {
  const report = (message: string) => [{ path: getManifestPath(project), line: null, message }];
  if (getKind(project) === null) {
    return report(`needs exactly one of these tags: ${Object.values(Kind).join(', ')}`);
  }
  const [top, job = ''] = project.folder.split('/');
  return top !== 'libs' || libraryFolders.includes(job)
    ? []
    : report(`belongs in one of these folders of libs: ${libraryFolders.join(', ')}`);
}

/**
 * Versions must be exact, so that each install gives the same result. Each package must have the
 * same version everywhere.
 */
function versionFindings(projects: readonly Project[]): readonly Finding[] {
  const first = new Map<string, { readonly version: string; readonly project: Project }>();
  return projects.flatMap((project) =>
    [...project.dependencies, ...project.devDependencies].flatMap(([name, version]) => {
      const path = getManifestPath(project);
      if (!/^(?:npm:(?:@[^@/]+\/)?[^@/]+@)?[0-9]+\.[0-9]+\.[0-9]+(?:[-+].+)?$/.test(version)) {
        return [{ path, line: null, message: `must name an exact version of ${name}` }];
      }
      const other = first.get(name) ?? { version, project };
      first.set(name, other);
      if (other.version === version) return [];
      const message = `has ${name} ${version}, ${other.project.folder} has ${other.version}`;
      return [{ path, line: null, message }];
    }),
  );
}

function cycleFindings(
  projects: readonly Project[],
  byName: ReadonlyMap<string, Project>,
): readonly Finding[] {
  return projects.flatMap((project) => {
    const reached = reachableFrom(project, byName);
    if (!reached.has(project.name)) return [];
    return [{ path: getManifestPath(project), line: null, message: 'has a circular dependency' }];
  });
}

/** The projects that get installed with this one: its dependencies, and theirs. */
export function reachableFrom(
  project: Project,
  byName: ReadonlyMap<string, Project>,
): ReadonlySet<string> {
  const reached = new Set<string>();
  const pending = [...project.dependencies.keys()];
  for (let name = pending.pop(); name !== undefined; name = pending.pop()) {
    const target = byName.get(name);
    if (target === undefined || reached.has(name)) continue;
    reached.add(name);
    pending.push(...target.dependencies.keys());
  }
  return reached;
}

function getManifestPath(project: Project): string {
  return `${project.folder}/package.json`;
}
