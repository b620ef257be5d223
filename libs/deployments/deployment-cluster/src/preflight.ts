/** Reads what the preflight check of deployment-model needs, and runs it. */
import {
  addReservedUses,
  checkBackupSecret,
  type DatabaseState,
  type DeploymentSpec,
  findIssuanceName,
  hasAmpleRoom,
  type Issuance,
  keepsPods,
  listServedPorts,
  listUnknownTargets,
  listVolumeClaimNames,
  type Neighbor,
  needsRoom,
  type ObjectName,
  operationProperties,
  type Preflight,
  type Proposal,
  preflight,
  readRestored,
  type Surroundings,
  toDemand,
  toPodAfter,
  toRemovalIncreases,
  toUsageAfter,
  type Usage,
  type Warning,
} from '@windlass/deployment-model';
import { isDenied, type KubeClient } from '@windlass/kube';
import { isTerminated, recountPods } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import { type ClusterReader, createClusterReader } from './cluster-reader.ts';
import type { ReferenceCache } from './read-references.ts';
import { type FoundDatabase, readReservedUses } from './read-reserved.ts';
import type { NamespaceScope } from './resources.ts';

export type PreflightSources = {
  readonly kube: Pick<KubeClient, 'get' | 'listAll' | 'listMetadata'>;
  /** The setting BACKUP_ENCRYPTION_SECRET: namespace/name, or null. */
  readonly backupSecret: string | null;
  /** The setting IGNORE_INGRESS_ADDRESS. */
  readonly ignoreIngressAddress: boolean;
  /** @param source a host, or the name of a Secret in the namespace */
  readonly findDatabase: (source: string, namespace: string) => Promise<FoundDatabase | null>;
  /** At least this one, if it has ever belonged to a team, and those that list one of the hosts. */
  readonly listTeamNamespaces: (
    namespace: string,
    hosts: readonly string[],
  ) => Promise<readonly { namespace: string; team: string | null; hosts: readonly string[] }[]>;
  /** @param query its `userId` is null in a team */
  readonly findNeighbors: (query: {
    readonly namespace: string;
    readonly serviceName: string;
    readonly userId: string | null;
  }) => Promise<readonly Neighbor[]>;
  readonly findHealthySpec: (request: string) => Promise<DeploymentSpec | null>;
  readonly readLastingWarnings: (
    identifier: string,
    request: string,
  ) => Promise<readonly Warning[]>;
  /** Only for a dry run: adds what the earlier documents of a file would change. */
  readonly assume?: (surroundings: Surroundings) => Surroundings;
};

const noFindings: Preflight = {
  refusals: [],
  warnings: [],
  lasting: [],
  quotaIncreases: {},
  quotaSurge: {},
};

/**
 * Creates the check for the deployments of one namespace. Each object is read once, and only if a
 * rule needs it.
 *
 * @param cache for the periodic check, which keeps it between its runs
 * @returns the check for any operation. It throws KubeError
 */
export function createPreflight(
  sources: PreflightSources,
  scope: NamespaceScope,
  cache?: ReferenceCache,
): (proposal: Proposal) => Promise<Preflight> {
  const cluster = createClusterReader(sources.kube, scope, cache);
  return async (proposal) => {
    const { isRemoval, appliesSpec } = operationProperties[proposal.change.operation];
    if (isRemoval) return { ...noFindings, quotaIncreases: toRemovalIncreases(proposal) };
    const refusals = checkBackupSecret(proposal, sources.backupSecret);
    if (refusals.length > 0) return { ...noFindings, refusals };
    const verdict = appliesSpec ? await judge(sources, cluster, proposal) : noFindings;
    return addReservedUses(verdict, proposal, await findReserved(sources, cluster, proposal));
  };
}

async function judge(sources: PreflightSources, cluster: ClusterReader, proposal: Proposal) {
  const surroundings = await readSurroundings(sources, cluster, proposal);
  return preflight(proposal, sources.assume?.(surroundings) ?? surroundings);
}

async function findReserved(sources: PreflightSources, cluster: ClusterReader, proposal: Proposal) {
  const { namespace } = proposal.change.identity;
  const findDatabase = (secret: string) => sources.findDatabase(secret, namespace);
  try {
    return await readReservedUses(cluster, toPodAfter(proposal), findDatabase);
  } catch (error) {
    // For such a change, the result would only be a warning.
    if (isDenied(error) && keepsPods(proposal)) return [];
    throw error;
  }
}

/** Each step shows what the next one must read. */
async function readSurroundings(
  sources: PreflightSources,
  cluster: ClusterReader,
  proposal: Proposal,
): Promise<Surroundings> {
  const nowMs = Date.now();
  const start = sources.assume?.({ nowMs }) ?? { nowMs };
  const draft = toUsageAfter(proposal, start);
  const records = { ...start, ...(await readRecords(sources, proposal, draft)) };

  // The Secrets of a database are only read if Windlass has no record of it.
  const usage = draft.databases.length > 0 ? toUsageAfter(proposal, records) : draft;
  const claims = listClaimsToRead(proposal, usage);
  const tlsSecrets = usage.certificates.map(
    ({ secretName }): ObjectName => ({ kind: 'Secret', name: secretName }),
  );
  const objects = await cluster.readObjects([...usage.objects, ...claims, ...tlsSecrets]);
  const issuances = await readIssuances(cluster, usage, { nowMs, objects });

  const usesStorage = claims.length > 0 || usage.volumeRequests.length > 0;
  const room = await readRoom(sources, cluster, proposal, records);
  const controllers = await readControllers(sources, cluster, usage);
  const known = { ...records, objects, issuances, ...room, ...controllers };
  return usesStorage ? addStorage(cluster, proposal, known) : known;
}

/** An Ingress that has an address is served, whatever its class. */
async function readControllers(sources: PreflightSources, cluster: ClusterReader, usage: Usage) {
  const { ingress, route } = usage.serving;
  const expectsIngressAddress = !sources.ignoreIngressAddress;
  const needsClass = expectsIngressAddress && ingress?.lacksAddress;
  const gatewayNames = (route?.parents ?? []).flatMap(({ gatewayName }) => gatewayName ?? []);
  return {
    expectsIngressAddress,
    ingressClasses: needsClass ? await cluster.readIngressClasses() : undefined,
    gateways: await cluster.readGateways(gatewayNames),
  };
}

/** If the pods get a new store, it matters whether their present claims can have data. */
function listClaimsToRead({ state }: Proposal, usage: Usage): ObjectName[] {
  const present = usesNewStore(usage)
    ? listVolumeClaimNames(state.deployment?.spec?.template ?? {})
    : [];
  const names = new Set([...usage.claims.map(({ name }) => name), ...present]);
  return [...names].map((name) => ({ kind: 'PersistentVolumeClaim', name }));
}

function usesNewStore({ mounts, variables }: Usage): boolean {
  return [...mounts, ...variables].some(({ state }) => state === 'new');
}

/** The pods show what a rollout frees. Unlike their template, they have what admission has added. */
async function readRoom(
  sources: PreflightSources,
  cluster: ClusterReader,
  proposal: Proposal,
  known: Surroundings,
) {
  const demand = toDemand(proposal, known);
  if (demand === null || !needsRoom(demand)) return {};
  const quotas = await cluster.listQuotas();
  const assumed = sources.assume?.({ ...known, quotas }) ?? { quotas };
  if (hasAmpleRoom(demand, assumed.quotas ?? [])) return { quotas };

  const selector = proposal.state.deployment?.spec?.selector;
  const pods = selector === undefined ? [] : await cluster.listPods(selector);
  if (pods === undefined) return {};
  const namespacePods = await cluster.listPods();
  if (quotas === undefined || namespacePods === undefined) return { quotas, pods };
  const counted = namespacePods.filter((pod) => !isTerminated(pod));
  return { quotas: recountPods(quotas, counted), pods, namespacePods };
}

/** A certificate that is valid or unknown causes no warning, and so needs no request. */
async function readIssuances(cluster: ClusterReader, usage: Usage, known: Surroundings) {
  const issuances = new Map<string, Issuance | undefined>();
  for (const use of usage.certificates) {
    const secret = known.objects?.get(`Secret/${use.secretName}`);
    if (secret === undefined) continue;
    const name = findIssuanceName({ ...use, secret }, known.nowMs);
    if (name !== undefined) issuances.set(use.secretName, await cluster.readIssuance(name));
  }
  return issuances;
}

/** What Windlass itself knows. Most changes need none of these queries. */
async function readRecords(sources: PreflightSources, { change, calls }: Proposal, usage: Usage) {
  const { identifier, namespace, requestId } = change.identity;
  const writesHosts = calls.some(({ kind }) => kind === 'Ingress' || kind === 'HTTPRoute');
  const isRollback = readRestored(change.patch) !== undefined;
  const mayLeaveData = isRollback || (change.applied !== null && usesNewStore(usage));
  const hasUnknownTarget = listUnknownTargets(usage.ports).length > 0;
  return {
    databases: await readDatabaseStates(sources, usage, namespace),
    ...(writesHosts && (await readHosts(sources, usage, namespace))),
    healthySpec: mayLeaveData ? await sources.findHealthySpec(requestId) : null,
    reported: hasUnknownTarget ? await sources.readLastingWarnings(identifier, requestId) : [],
    neighbors: await readNeighbors(sources, change, usage),
  };
}

async function readNeighbors(sources: PreflightSources, change: Proposal['change'], usage: Usage) {
  const before = change.applied === null ? [] : listServedPorts(change.applied.spec);
  if (before.every((port) => usage.ports.served.includes(port))) return [];
  const { identifier, namespace, userId } = change.identity;
  const serviceName = shortName(identifier);
  return sources.findNeighbors({ namespace, serviceName, userId: change.isTeam ? null : userId });
}

async function readHosts(sources: PreflightSources, { routes }: Usage, namespace: string) {
  const listed = await sources.listTeamNamespaces(
    namespace,
    routes.map(({ host }) => host),
  );
  const own = listed.find((each) => each.namespace === namespace);
  const others = listed.filter(({ team }) => team !== own?.team);
  return { allowedHosts: own?.hosts, hostsOfOtherTeams: others.flatMap(({ hosts }) => hosts) };
}

async function readDatabaseStates(
  { findDatabase }: PreflightSources,
  usage: Usage,
  namespace: string,
) {
  const states = new Map<string, DatabaseState>();
  for (const { id, sources } of usage.databases) {
    for (const source of new Set(sources)) {
      const record = await findDatabase(source, namespace);
      if (record === null) states.set(id, 'unmanaged');
      else if (record.status !== 'present') states.set(id, 'deleted');
      else if (record.isLoginOff) states.set(id, 'login-off');
    }
    if (!states.has(id)) states.set(id, 'present');
  }
  return states;
}

async function addStorage(
  cluster: ClusterReader,
  proposal: Proposal,
  known: Surroundings,
): Promise<Surroundings> {
  const claimUsers = await cluster.readClaimUsers();
  const storageClasses = await cluster.readStorageClasses();
  const surroundings = { ...known, claimUsers, storageClasses };

  // A cluster can have thousands of volumes, so they are only listed if no StorageClass matches.
  const { volumeRequests } = toUsageAfter(proposal, { ...surroundings, volumeClasses: [] });
  const needsStaticVolume = volumeRequests.some(({ isClassMissing }) => isClassMissing);
  if (!needsStaticVolume) return surroundings;
  return { ...surroundings, volumeClasses: await cluster.listVolumeClasses() };
}
