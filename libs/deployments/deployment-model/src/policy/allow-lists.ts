/**
 * What a deployment may only use if it is the user's own or the operator allows it: Secrets, service
 * accounts, labels and annotations that other controllers read, and Services that the outside reaches.
 */
import { canonicalJson, unreachable } from '@windlass/base';
import { type DeploymentSpec, descriptiveNames, within } from '../spec/index.ts';
import type { NamespaceContext } from './namespaces.ts';
import type { SafetyPolicy, Violation } from './policy.ts';
import { matchesWildcard } from './wildcard.ts';

/** The fields of a spec or of a change that name Secrets and accounts. Null removes a field. */
export type SecretUser = {
  readonly [Field in
    | 'env'
    | 'envFrom'
    | 'initContainers'
    | 'volumes'
    | 'imagePullSecrets'
    | 'serviceAccountName']?: DeploymentSpec[Field] | null;
};

/** The database that a Secret or account belongs to: one of the deployment's owner, or of another user. */
export type DatabaseOwner = 'self' | 'other';

export type AllowListContext = Pick<NamespaceContext, 'team'> & {
  /** Those of the named Secrets and accounts that belong to databases. */
  readonly databaseOwners: ReadonlyMap<string, DatabaseOwner>;
  /**
   * What the deployment has: its spec before the change, and what its pods run with. This stays allowed, even if somebody
   * has set it with kubectl. Empty: a new deployment.
   */
  readonly present: readonly Partial<DeploymentSpec>[];
};

type Use = {
  /** The kubelet uses a pull Secret. The pods can't read it. */
  readonly kind: 'secret' | 'pull-secret' | 'account' | 'label' | 'annotation' | 'service';
  readonly field: string;
  readonly name: string;
  /**
   * What was allowed together with the name: the value of a label or annotation, or the key of a Secret
   * that a variable reads. Empty: all of it.
   */
  readonly value?: string;
};

/** In every namespace. Without a name, pods have this account. */
const defaultAccount = 'default';

/** Labels and annotations that have a domain, but give no rights. */
const harmlessMetadata = [
  'prometheus.io/*',
  'app.kubernetes.io/*',
  'helm.sh/chart',
  ...descriptiveNames,
];

/** A label without a domain that gives pods an identity (Azure AD Pod Identity). */
const identityLabel = 'aadpodidbinding';

export function allowListViolations(
  spec: DeploymentSpec,
  context: AllowListContext,
  policy: SafetyPolicy,
): readonly Violation[] {
  // An init container may be somebody else's, so only the identical container keeps its Secrets.
  const had = context.present.flatMap(({ initContainers = [] }) => initContainers);
  const keptInit = new Set(had.map((container) => canonicalJson(container)));
  const initContainers = (spec.initContainers ?? []).map((container) => {
    const { name, image } = container;
    return keptInit.has(canonicalJson(container)) ? { name, image } : container;
  });
  const present = context.present.flatMap((each) => usesOf({ ...each, initContainers: [] }));
  const kept = new Set(present.map(identityOf));
  const isKept = (use: Use) =>
    kept.has(identityOf(use)) ||
    // Whoever can read the whole Secret can also read one key.
    (use.kind === 'secret' && kept.has(identityOf({ ...use, value: '' })));
  return usesOf({ ...spec, initContainers })
    .filter((use) => !isKept(use))
    .flatMap((use) => violation(use, context, policy) ?? []);
}

/** The names of all Secrets and accounts that the pods use, also to pull their images. */
export function secretNames(spec: SecretUser): readonly string[] {
  return secretsOf(spec).map(({ name }) => name);
}

function violation(
  { kind, field, name }: Use,
  { databaseOwners, team }: AllowListContext,
  policy: SafetyPolicy,
): Violation | null {
  const owner = databaseOwners.get(name);
  // A pattern such as * doesn't share the databases of all users with everybody.
  const isInList =
    owner === 'other' ? policy.secretsShared.includes(name) : isListed(name, policy.secretsShared);
  // A team shares all Secrets and accounts of its namespace. The worker protects that of the backups.
  const isShared = isInList || team?.isOpen === true;
  switch (kind) {
    case 'secret':
    case 'pull-secret': {
      if (owner === 'self' || isShared) return null;
      const message = `must be a Secret of your own databases, or one that SHARED_SECRETS lists, not ${name}`;
      return { rule: 'Shared Secrets', field, message };
    }
    case 'account': {
      if (name === defaultAccount || isShared) return null;
      const message = `must be ${defaultAccount}, or an account that SHARED_SECRETS lists, not ${name}`;
      return { rule: 'Shared Secrets', field, message };
    }
    case 'label':
    case 'annotation': {
      // A prefix without a dot, as in checksum/config, isn't a domain.
      const hasDomain = /\..*\//.test(name) && !isListed(name, harmlessMetadata);
      const isHarmless = !hasDomain && name !== identityLabel;
      if (isHarmless || isListed(name, policy.metadataAllowed)) return null;
      const message = 'must be in METADATA_ALLOW_LIST, because it can give rights to the pods';
      return { rule: 'Metadata Allow-List', field, message };
    }
    case 'service': {
      if (name === 'ClusterIP' || policy.serviceTypesAllowed.includes(name)) return null;
      const message = `must be ClusterIP, or a type that SERVICE_TYPES lists, not ${name}`;
      return { rule: 'Service Types', field, message };
    }
    default:
      return unreachable(kind);
  }
}

function isListed(name: string, patterns: readonly string[]): boolean {
  return patterns.some((pattern) => matchesWildcard(pattern, name));
}

function usesOf(spec: Partial<DeploymentSpec>): readonly Use[] {
  return [
    ...secretsOf(spec),
    ...metadataOf('label', 'labels', spec.labels),
    ...metadataOf('annotation', 'annotations', spec.annotations),
    ...named('service', 'service.type', spec.service?.type),
  ];
}

function secretsOf(spec: SecretUser): readonly Use[] {
  return [
    ...(spec.env ?? []).flatMap(({ secretKeyRef, database }, index) => {
      const field = `env[${index}].${database === undefined ? 'secretKeyRef' : 'database'}.name`;
      return named('secret', field, secretKeyRef?.name, secretKeyRef?.key);
    }),
    ...(spec.envFrom ?? []).flatMap(({ secretRef }, index) =>
      named('secret', `envFrom[${index}].secretRef.name`, secretRef?.name),
    ),
    ...(spec.initContainers ?? []).flatMap((container, index) =>
      within(`initContainers[${index}]`, secretsOf(container)),
    ),
    ...(spec.volumes ?? []).flatMap(({ secret }, index) =>
      named('secret', `volumes[${index}].secret.secretName`, secret?.secretName),
    ),
    ...(spec.imagePullSecrets ?? []).flatMap((name, index) =>
      named('pull-secret', `imagePullSecrets[${index}]`, name),
    ),
    ...named('account', 'serviceAccountName', spec.serviceAccountName),
  ];
}

/** A list with one use, or an empty list if the spec names nothing. */
function named(
  kind: Use['kind'],
  field: string,
  name: string | null | undefined,
  value = '',
): readonly Use[] {
  return name === null || name === undefined ? [] : [{ kind, field, name, value }];
}

function metadataOf(
  kind: 'label' | 'annotation',
  parent: 'labels' | 'annotations',
  entries: Readonly<Record<string, string>> = {},
): readonly Use[] {
  return Object.entries(entries).map(([name, value]) => {
    return { kind, field: `${parent}[${JSON.stringify(name)}]`, name, value };
  });
}

/** The same for the same use, wherever it is in the spec. */
function identityOf({ kind, name, value = '' }: Use): string {
  return JSON.stringify([kind, name, value]);
}
