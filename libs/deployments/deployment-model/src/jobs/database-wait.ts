/**
 * An init container that delays a command until its pod can connect to the deployment's databases.
 * Some network plugins only apply NetworkPolicies to a new pod after a second or more, and many
 * migration tools give up at the first error. See ADR 0110.
 */
import { formatNames } from '@windlass/base';
import type { Container, Pod } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { compact } from '../pod/fields.ts';
import { listUsedDatabases, type VariableUser } from '../spec/database-variables.ts';

export type DatabaseWait = {
  /** The setting DATABASE_WAIT_IMAGE. */
  readonly image: string;
  /** For each database, its name and its possible addresses as `HOST/PORT`, separated by spaces. */
  readonly targets: readonly string[];
};

const containerName = 'windlass-wait-for-databases';
const waitSecondsMax = 30;

/**
 * Takes the seconds to wait, and then the targets. It always exits with 0, and lists the databases
 * that it couldn't reach in its termination message. Unlike Node.js, Bash fits into any memory limit.
 */
const script = `seconds=$1; shift
accepts() {
  for address in $1; do
    timeout 2 bash -c ': </dev/tcp/$0 && echo connected' "$address" 2>/dev/null &
  done | grep -q connected
}
for target; do
  until accepts "\${target#* }"; do
    if [ "$SECONDS" -ge "$seconds" ]; then
      echo "\${target%% *}" >>/dev/termination-log
      break
    fi
    sleep 0.2
  done
done
exit 0`;

/** Undefined for the image `none`, or if no variable references a database. */
export function planDatabaseWait(
  spec: VariableUser | undefined,
  namespace: string,
  image = 'none',
): DatabaseWait | undefined {
  const targets = [...listUsedDatabases(spec ?? {}, namespace)].map(([id, name]) =>
    [shortName(name), ...listAddresses(id)].join(' '),
  );
  return image !== 'none' && targets.length > 0 ? { image, targets } : undefined;
}

/**
 * A variable may only name a Secret, which doesn't reveal the engine. So these are the addresses
 * that CloudNativePG would give the database, and KubeDB for PostgreSQL, MySQL and Redis.
 */
function listAddresses(databaseId: string): string[] {
  const [resource, namespace] = databaseId.split('.');
  const ofKubeDb = [5432, 3306, 6379].map((port) => `${resource}.${namespace}.svc/${port}`);
  return [`${resource}-rw.${namespace}.svc/5432`, ...ofKubeDb];
}

/**
 * @param main with its resources and security context, the pod needs no more quota or privileges
 * @param timeoutSeconds of the pod, which includes the wait. At least half is left for the command
 */
export function toWaitContainer(
  { image, targets }: DatabaseWait,
  { resources, securityContext }: Partial<Container>,
  timeoutSeconds: number,
): Container {
  const seconds = Math.min(waitSecondsMax, Math.floor(timeoutSeconds / 2));
  return {
    name: containerName,
    image,
    // Otherwise, the tag `latest` would need a registry, which a local cluster may lack.
    imagePullPolicy: 'IfNotPresent',
    command: ['bash', '-c', script, containerName, String(seconds), ...targets],
    ...compact({ resources, securityContext }),
  };
}

/** Completes the message of a failed command. Empty if its pod could connect, or didn't wait. */
export function describeUnreachable(pod: Pod): string {
  const status = pod.status?.initContainerStatuses?.find(({ name }) => name === containerName);
  const names = status?.state?.terminated?.message?.match(/\S+/g) ?? [];
  if (names.length === 0) return '';
  const databases = `${names.length === 1 ? 'database' : 'databases'} ${formatNames(names)}`;
  return `, after its pod had waited in vain for a connection to the ${databases}. A NetworkPolicy may block the pod, or a database may be down`;
}
