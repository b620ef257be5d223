/** Chooses the next OpsRequest, and calculates how it changes the resource. Pure. */
import type { JsonPatchOperation } from '@windlass/kube';
import type { KubeObject } from '@windlass/kube-model';
import type { KubeDbDriver } from './drivers.ts';
import type { ConfigFiles, DatabaseObject } from './objects.ts';

export type OpsRequest = KubeObject & {
  readonly spec?: {
    readonly type?: string;
    readonly configuration?: {
      readonly removeCustomConfig?: boolean;
      readonly applyConfig?: ConfigFiles;
    };
  };
  readonly status?: { readonly phase?: string };
};

const finishedPhases: ReadonlySet<string> = new Set(['Successful', 'Failed', 'Skipped', 'Denied']);

/**
 * Requests run one at a time. Of several waiting requests with the same type, only the newest runs,
 * and the others are skipped.
 */
export function nextRequest(
  requests: readonly OpsRequest[],
): { readonly request: OpsRequest; readonly isSkipped: boolean } | null {
  const open = requests
    .filter(({ status }) => !finishedPhases.has(status?.phase ?? ''))
    .toSorted((left, right) => (createdAt(left) < createdAt(right) ? -1 : 1));
  const progressing = open.find(({ status }) => status?.phase === 'Progressing');
  if (progressing !== undefined) return { request: progressing, isSkipped: false };
  const [request, ...later] = open;
  if (request === undefined) return null;
  return { request, isSkipped: later.some(({ spec }) => spec?.type === request.spec?.type) };
}

function createdAt({ metadata }: OpsRequest): string {
  return `${metadata.creationTimestamp ?? ''} ${metadata.name ?? ''}`;
}

export function resourceChange(
  driver: KubeDbDriver,
  request: OpsRequest,
  database: DatabaseObject,
): readonly JsonPatchOperation[] {
  const { version, replicas, cpu, memory, storage } = driver.requests.getChange(request);
  const resources = '/spec/podTemplate/spec/containers/0/resources';
  const paths: readonly (readonly [string, unknown])[] = [
    ['/spec/version', version],
    ['/spec/replicas', replicas],
    [`${resources}/requests/cpu`, cpu],
    [`${resources}/requests/memory`, memory],
    [`${resources}/limits/memory`, memory],
    ['/spec/storage/resources/requests/storage', storage],
    ['/spec/configuration', configurationAfter(request, database)],
  ];
  return paths.flatMap(([path, value]) =>
    value === undefined ? [] : [{ op: 'add' as const, path, value }],
  );
}

/** The request's parameters are added to the old ones, unless it removes those. */
function configurationAfter({ spec }: OpsRequest, database: DatabaseObject): object | undefined {
  if (spec?.configuration === undefined) return undefined;
  const { removeCustomConfig = false, applyConfig = {} } = spec.configuration;
  const before = removeCustomConfig ? {} : (database.spec?.configuration?.inline ?? {});
  // In all engines, the last value of a parameter wins.
  const added = Object.entries(applyConfig).map(([file, text]) => [
    file,
    `${before[file] ?? ''}${text}`,
  ]);
  return { inline: { ...before, ...Object.fromEntries(added) } };
}
