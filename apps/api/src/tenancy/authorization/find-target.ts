/** Finds the resource and the namespace that a request is about. Read next: decide.ts. */
import { isUuid } from '@windlass/base';
import type { DatabaseStore } from '@windlass/database-store';
import type { RequestStore } from '@windlass/deployment-store';
import {
  isInScope,
  listNameForms,
  type ResourceIdentity,
  shortName,
  splitIdentifier,
} from '@windlass/team-model';
import { type Caller, toReadScope } from '../../common/http/caller.ts';
import type { Target } from '../../common/http/target.ts';
import { type Candidates, chooseByName } from './choose-by-name.ts';
import {
  type RequestParts,
  readField,
  readTarget,
  type TargetDeclaration,
  type WrittenTarget,
} from './declaration.ts';

export type TargetDeps = {
  readonly requests: RequestStore;
  readonly databases: DatabaseStore;
  readonly defaultNamespace: string;
};

/** Who asks. With `X-Preview-ID`, they only see that preview's namespace, and a plain name is in it. */
type Viewpoint = { readonly caller: Caller; readonly previewNamespace: string | null };

/** Usually takes one query. @param request validated */
export async function findTarget(
  deps: TargetDeps,
  viewpoint: Viewpoint,
  declared: TargetDeclaration,
  request: RequestParts,
): Promise<Target> {
  const written = readTarget(declared, request);
  const source = await findSource(deps, viewpoint, readField(request, declared.copyOf), written);
  const defaultNamespace =
    viewpoint.previewNamespace ?? source?.resource?.namespace ?? deps.defaultNamespace;
  const found = await findResource({ ...deps, defaultNamespace }, viewpoint, declared, written);
  // If these two differ, the use case rejects the request, because no resource can move.
  const namespace = written.namespace ?? found.resource?.namespace ?? null;
  const createsByDefault = declared.creates && source?.resource !== null;
  const fallback = createsByDefault ? defaultNamespace : null;
  return { ...found, namespace: namespace ?? fallback, ...(source && { source }) };
}

/** The database that a copy is restored from. A plain name is in the copy's namespace, if it has one. */
async function findSource(
  deps: TargetDeps,
  viewpoint: Viewpoint,
  name: string | null,
  copy: WrittenTarget,
): Promise<Target | null> {
  if (name === null) return null;
  const namespace = splitIdentifier(name).namespace ?? copy.namespace;
  const found = await findResource(deps, viewpoint, { kind: 'database' }, { name, namespace });
  return { ...found, namespace: found.resource?.namespace ?? namespace };
}

type Found = Omit<Target, 'namespace'>;

async function findResource(
  deps: TargetDeps,
  viewpoint: Viewpoint,
  { kind, creates }: TargetDeclaration,
  written: WrittenTarget,
): Promise<Found> {
  const { requests, databases, defaultNamespace } = deps;
  const { name } = written;
  const nothing = { name, resource: null, hiddenResource: null };
  if (name === '') return nothing;

  const byId = (identities: readonly ResourceIdentity[]): Found => {
    const { visible, hidden } = divide(viewpoint, identities);
    const [resource = null] = visible;
    return { name, resource, hiddenResource: resource === null ? (hidden[0] ?? null) : null };
  };
  const byName = async (store: NameStore): Promise<Found> => {
    const namespace = written.namespace ?? defaultNamespace;
    const identities = await identifyBothForms(store, viewpoint.caller, name, namespace);
    const found = chooseByName(written, divide(viewpoint, identities), {
      creates,
      defaultNamespace,
    });
    return { name: found.resource?.name ?? name, ...found };
  };

  switch (kind) {
    case 'deployment':
      return byName(requests);
    case 'request':
      return byId(await requests.identifyByRequest(name, viewpoint.caller.userId));
    case 'dead-letter':
      return byId(await requests.identifyByDeadLetter(name));
    case 'database':
      return isUuid(name) ? byId(await databases.identifyById(name)) : byName(databases);
    case 'operation':
      return byId(await databases.identifyByOperation(name));
    case 'new-deployment':
    case 'secret':
    case 'lock':
    case 'preview':
    case 'none':
      return nothing;
    default:
      return kind satisfies never;
  }
}

type NameStore = Pick<RequestStore, 'identifyByNames' | 'identifyLastInScope'>;

/** Others can take a plain name once it is free. It then still means the caller's deleted resource. */
async function identifyBothForms(
  store: NameStore,
  caller: Caller,
  name: string,
  namespace: string,
): Promise<readonly ResourceIdentity[]> {
  const scope = toReadScope(caller);
  const plain = shortName(name);
  const holders = await store.identifyByNames(listNameForms(name, namespace));
  const isTakenByOthers = holders.some((each) => each.name === plain && !isInScope(scope, each));
  if (!isTakenByOthers) return holders;
  return [...holders, ...(await store.identifyLastInScope(scope, plain))];
}

/** Any role counts, so that a name means the same resource on every route. */
function divide(
  { caller, previewNamespace }: Viewpoint,
  identities: readonly ResourceIdentity[],
): Candidates {
  const scope = toReadScope(caller);
  const isInPreview = ({ namespace, hiddenFrom }: ResourceIdentity) =>
    namespace === previewNamespace && !hiddenFrom;
  const isVisible = (each: ResourceIdentity) =>
    isInScope(scope, each) && (previewNamespace === null || isInPreview(each));
  return {
    visible: identities.filter(isVisible),
    hidden: identities.filter((each) => !isVisible(each) && !each.isDeleted),
  };
}
