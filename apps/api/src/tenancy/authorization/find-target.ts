/** Finds the resource and the namespace that a request is about. Read next: decide.ts. */
import { isUuid, qualifyName, shortName } from '@windlass/base';
import type { DatabaseStore } from '@windlass/database-store';
import type { RequestStore } from '@windlass/deployment-store';
import { isInScope, type ResourceIdentity } from '@windlass/postgres';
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

/** At most one query, and another one for the source of a copy. @param request validated */
export async function findTarget(
  deps: TargetDeps,
  viewpoint: Viewpoint,
  declared: TargetDeclaration,
  request: RequestParts,
): Promise<Target> {
  const written = readTarget(declared, request);
  const found = await findResource(deps, viewpoint, declared, written);
  const namespace = written.namespace ?? found.resource?.namespace ?? null;
  if (namespace !== null || !declared.creates) return { ...found, namespace };
  const source = readField(request, declared.copyOf);
  if (source === null) return { ...found, namespace: deps.defaultNamespace };
  const original = await deps.databases.getLastDatabase(toReadScope(viewpoint.caller), source);
  return { ...found, namespace: original?.namespace ?? null };
}

type Found = Omit<Target, 'namespace'>;

async function findResource(
  deps: TargetDeps,
  viewpoint: Viewpoint,
  { kind, creates }: TargetDeclaration,
  written: WrittenTarget,
): Promise<Found> {
  const { requests, databases } = deps;
  const defaultNamespace = viewpoint.previewNamespace ?? deps.defaultNamespace;
  const { name } = written;
  const nothing = { name, resource: null, hiddenResource: null };
  if (name === '') return nothing;

  const byId = (identities: readonly ResourceIdentity[]): Found => {
    const { visible, hidden } = divide(viewpoint, identities);
    const [resource = null] = visible;
    return { name, resource, hiddenResource: resource === null ? (hidden[0] ?? null) : null };
  };
  const byName = async (store: Pick<RequestStore, 'identifyByNames'>): Promise<Found> => {
    const plain = shortName(name);
    const forms = [plain, qualifyName(plain, written.namespace ?? defaultNamespace)];
    const candidates = divide(viewpoint, await store.identifyByNames(forms));
    const found = chooseByName(written, candidates, { creates, defaultNamespace });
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

/** Any role counts, so that a name means the same resource on every route. */
function divide(
  { caller, previewNamespace }: Viewpoint,
  identities: readonly ResourceIdentity[],
): Candidates {
  const scope = toReadScope(caller);
  const isVisible = (each: ResourceIdentity) =>
    isInScope(scope, each) && (previewNamespace === null || each.namespace === previewNamespace);
  return {
    visible: identities.filter(isVisible),
    hidden: identities.filter((each) => !isVisible(each) && !each.isDeleted),
  };
}
