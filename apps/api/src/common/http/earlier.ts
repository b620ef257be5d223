/**
 * How a dry run learns what the earlier documents of a file would do. Each dry run returns its
 * `effects`, and the client sends them with the next one. They only influence the caller's own dry
 * run, so they needn't be trusted. See ADR 0108.
 */
import type { QuotaAmounts } from '@windlass/kube-model';
import type { UsageChange } from '@windlass/postgres';
import { type Static, Type } from 'typebox';
import { label, oneOf, qualifiedName, reference, subdomain, text } from './schemas/primitives.ts';

/** More than the files that fit into one request. */
const itemsMax = 1_000;
const closed = { additionalProperties: false } as const;
const list = (description: string) => ({ description, maxItems: itemsMax });

const claimSchema = Type.Object(
  {
    name: label('Its name.'),
    size: text('Such as 10Gi.', 32, 1),
    storageClassName: Type.Optional(subdomain('Its class.')),
    accessMode: Type.Optional(oneOf('Its access mode.', ['ReadWriteOnce', 'ReadWriteMany'])),
    isNew: Type.Boolean({ description: 'Whether it would be created.' }),
  },
  closed,
);

const claimUserSchema = Type.Object(
  {
    name: subdomain('The name of a Deployment.'),
    isRunning: Type.Boolean(),
    claims: Type.Array(
      text('The name of a claim.', 253, 1),
      list('The claims that it would mount.'),
    ),
  },
  closed,
);

const quotaIncreaseSchema = Type.Object(
  {
    resource: text('As in a ResourceQuota, such as `requests.memory`.', 320, 1),
    nanos: Type.String({
      description: 'In billionths of its unit. Negative if room would be freed.',
      maxLength: 64,
      pattern: '^-?[0-9]+$',
      'x-form': 'a whole number',
    }),
  },
  closed,
);

const amount = (description: string) =>
  Type.Optional(
    Type.Integer({
      description,
      minimum: Number.MIN_SAFE_INTEGER,
      maximum: Number.MAX_SAFE_INTEGER,
    }),
  );

const usageChangeSchema = Type.Object(
  {
    holder: text("Whose quota it is: a user's ID, or `@` and a team's namespace.", 320, 1),
    deployments: amount('Negative for a deletion.'),
    replicas: amount('Negative for scaling down.'),
    databases: amount('New databases.'),
    storageBytes: amount('The volumes of databases.'),
  },
  closed,
);

const effectsSchema = Type.Object(
  {
    namespace: label('The namespace.'),
    claims: Type.Array(claimSchema, list('The volume claims that would be created or changed.')),
    serviceAccounts: Type.Array(subdomain('A name.'), list('The accounts that would be created.')),
    claimUsers: Type.Array(claimUserSchema, list('The changed Deployments with claims.')),
    quotaIncreases: Type.Array(quotaIncreaseSchema, list('The use of the ResourceQuotas.')),
    usageChanges: Type.Array(usageChangeSchema, list("The use of Windlass's own quotas.")),
  },
  { ...closed, $id: 'DryRunEffects', description: 'What changes would leave in one namespace.' },
);
export type NamespaceEffects = Static<typeof effectsSchema>;

const effectsReference = reference<NamespaceEffects>('DryRunEffects');

export const effectsProperty = Type.Optional(effectsReference);

const earlierSchema = Type.Object(
  {
    effects: Type.Array(effectsReference, list('The last `effects` of each namespace.')),
    newDatabases: Type.Array(
      Type.Object(
        {
          name: qualifiedName('As a variable would name it, or with its namespace.'),
          isEmpty: Type.Boolean({ description: 'False if it is restored, or has kept data.' }),
        },
        closed,
      ),
      list('The databases that would be created.'),
    ),
  },
  {
    ...closed,
    $id: 'EarlierChanges',
    description:
      'Only with dryRun: the changes that would be made before this one. The dry run assumes that they have been made.',
  },
);
export type Earlier = Static<typeof earlierSchema>;

export const earlierProperty = Type.Optional(reference<Earlier>('EarlierChanges'));

export const earlierSchemas = [effectsSchema, earlierSchema];

export const nothingEarlier: Earlier = { effects: [], newDatabases: [] };

export function findEffects({ effects }: Earlier, namespace: string): NamespaceEffects {
  const objects = { claims: [], serviceAccounts: [], claimUsers: [] };
  const none = { namespace, ...objects, quotaIncreases: [], usageChanges: [] };
  return effects.find((each) => each.namespace === namespace) ?? none;
}

/** Those of all namespaces, because a user's quota spans the shared ones. */
export function listUsageChanges(earlier: Earlier | undefined): readonly UsageChange[] | undefined {
  return earlier?.effects.flatMap(({ usageChanges }) => usageChanges);
}

export function addUsageChange<Result extends { readonly effects?: NamespaceEffects }>(
  result: Result,
  change: UsageChange | undefined,
): Result {
  const { effects } = result;
  if (effects === undefined || change === undefined) return result;
  // One entry for each holder, so that the requests of a long file stay small.
  const { holder } = change;
  const own = [...effects.usageChanges.filter((each) => each.holder === holder), change];
  const others = effects.usageChanges.filter((each) => each.holder !== holder);
  const sum = (quota: Exclude<keyof UsageChange, 'holder'>) =>
    own.reduce((total, each) => total + (each[quota] ?? 0), 0);
  const total = {
    holder,
    deployments: sum('deployments'),
    replicas: sum('replicas'),
    databases: sum('databases'),
    storageBytes: sum('storageBytes'),
  };
  return { ...result, effects: { ...effects, usageChanges: [...others, total] } };
}

export function readQuotaIncreases({ quotaIncreases }: NamespaceEffects): QuotaAmounts {
  return Object.fromEntries(quotaIncreases.map(({ resource, nanos }) => [resource, BigInt(nanos)]));
}

export function addQuotaIncreases(effects: NamespaceEffects, more: QuotaAmounts): NamespaceEffects {
  const sums = new Map(Object.entries(readQuotaIncreases(effects)));
  for (const [resource, nanos] of Object.entries(more))
    sums.set(resource, (sums.get(resource) ?? 0n) + nanos);
  const quotaIncreases = [...sums]
    .filter(([, nanos]) => nanos !== 0n)
    .map(([resource, nanos]) => ({ resource, nanos: String(nanos) }));
  return { ...effects, quotaIncreases };
}

/** @param name as a variable of a deployment in this namespace has it */
export function findNewDatabase(
  { newDatabases }: Earlier,
  name: string,
  namespace: string,
): Earlier['newDatabases'][number] | undefined {
  return newDatabases.find((each) => each.name === name || each.name === `${name}.${namespace}`);
}
