/**
 * The Secrets and service accounts that no deployment may use, although they are in its namespace.
 * Unlike the rest of the policy, this depends on the cluster, and a deployment doesn't keep what it
 * has. See ADR 0089. Read next: reserved-secrets.ts, and read-reserved.ts of deployment-cluster.
 */
import {
  databaseAccountName,
  isManaged,
  labelNames,
  type ObjectMeta,
  type PodTemplate,
} from '@windlass/kube-model';
import { find } from './paths.ts';
import { parsePod } from './pod.ts';
import { listSecrets } from './references.ts';
import { matchesAny } from './wildcard.ts';

/** What a namespace reserves. `*` in a name stands for any characters. */
export type Reservations = {
  readonly secrets: readonly string[];
  readonly accounts: readonly string[];
  /** Exempt from the rules of reserved-secrets.ts, but not from `secrets`. */
  readonly unreservedSecrets: readonly string[];
  /** It belongs to a pool for previews. */
  readonly isPool: boolean;
};

type Credential = {
  readonly kind: 'Secret' | 'ServiceAccount';
  readonly name: string;
};

/** `reason` continues the object's name, as in `is reserved by an admin`. */
export type ReservedUse = Credential & { readonly reason: string };

type CredentialUse = Credential & {
  /** It is only used for single variables. */
  readonly isVariable: boolean;
  /** The pod only gets the key `ca.crt`, which is public. */
  readonly isCaOnly: boolean;
};

/** Any separator works, so that a mistake in a JSON list doesn't end a reservation. */
export function parseReservations({ annotations = {}, labels = {} }: ObjectMeta): Reservations {
  const parse = (key: string) => annotations[key]?.toLowerCase().match(/[a-z0-9*.-]+/g) ?? [];
  return {
    secrets: parse('windlass.dev/reserved-secrets'),
    accounts: parse('windlass.dev/reserved-service-accounts'),
    unreservedSecrets: parse('windlass.dev/unreserved-secrets'),
    isPool: Boolean(labels['windlass.dev/pool']),
  };
}

/**
 * The pod's account, and its Secrets, including optional ones. Pull secrets are left out, because
 * only the kubelet reads them.
 */
export function listCredentials(template: PodTemplate): readonly CredentialUse[] {
  const pod = parsePod(template, '');
  const references = listSecrets(pod).filter(({ path }) => path[1] !== 'imagePullSecrets');
  const secrets = [...Map.groupBy(references, ({ name }) => name)].map(([name, uses]) => {
    const isVariable = uses.every(({ path }) => path.at(-2) === 'secretKeyRef');
    // A volume's driver has no `keys`, but gets all of them.
    const isCaOnly = uses.every(
      ({ keys }) => keys.length > 0 && keys.every((key) => key === 'ca.crt'),
    );
    return { kind: 'Secret', name, isVariable, isCaOnly } as const;
  });
  // Kubernetes falls back to the deprecated field.
  const [account] = find({ path: [], value: template.spec }, 'serviceAccountName|serviceAccount');
  if (account === undefined || account.value === 'default') return secrets;
  const name = String(account.value);
  return [...secrets, { kind: 'ServiceAccount', name, isVariable: false, isCaOnly: false }];
}

/** The API groups of the operators that we document. They own the accounts that they create. */
const operatorGroups = /(?:^|\.)(?:cnpg\.io|kubedb\.com|kubestash\.com|cert-manager\.io)\//;

/** How these operators and their charts name themselves in labels. */
const operatorNames = [
  'cloudnative-pg',
  'plugin-barman-cloud',
  'kubedb*',
  'kubestash*',
  'cert-manager*',
  'cainjector',
];

/** Whether an operator runs as this account, or has created it for its own pods. */
export function isOperatorAccount(account: ObjectMeta): boolean {
  const { name, labels = {}, ownerReferences = [] } = account;
  if (ownerReferences.some(({ apiVersion }) => operatorGroups.test(apiVersion))) return true;
  // CloudNativePG's plain manifest gives its account no labels.
  if (name === 'cnpg-manager') return true;
  if (isManaged(account)) return false;
  // cert-manager's webhook only has the name `webhook`, and its release can have any name.
  const keys = [
    labelNames.managedBy,
    labelNames.name,
    'app.kubernetes.io/instance',
    'helm.sh/chart',
  ];
  return keys.some((key) => matchesAny(operatorNames, labels[key] ?? ''));
}

/**
 * Why an object is reserved, or null. Whatever could be reserved, but can't be read, counts as reserved.
 *
 * @param found null if it doesn't exist; undefined if Windlass may not read it
 */
export function explainReservation(
  { kind, name }: Credential,
  found: { readonly belongsToOperator?: boolean } | null | undefined,
  { secrets, accounts }: Reservations,
): string | null {
  if (matchesAny(kind === 'Secret' ? secrets : accounts, name)) return 'is reserved for admins';
  if (kind === 'Secret') {
    if (found !== undefined || accounts.length === 0) return null;
    return "may be a reserved account's token, which Windlass can't check without rbac.secrets";
  }
  // In every namespace. Otherwise, a team could deploy pods that wait for an admin to create it.
  if (name === databaseAccountName) return 'is reserved for databases';
  if (found === undefined) return 'may be reserved, and Windlass has no permission to check that';
  return found?.belongsToOperator ? 'is reserved for an operator' : null;
}

/** As in a validation error, the message continues the name of the field. */
export function describeReservedUse({ kind, name, reason }: ReservedUse): {
  readonly field: string;
  readonly message: string;
} {
  const message = `${reason}. Remove it from the deployment, or ask an admin`;
  return { field: `${kind}/${name}`, message };
}
