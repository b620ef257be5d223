/** Plans a start of the stack: its ports, and which of the user's servers it uses. */
import { fail, ok, type Result } from '@windlass/base';
import { pickPort } from '@windlass/testkit';
import {
  type ChosenPort,
  choosePorts,
  type Machine,
  type PortProblem,
  type PortRequest,
} from './ports/choose.ts';
import { isPortFree } from './ports/probe.ts';
import { makeCommand } from './print.ts';
import { preferredPorts, type StackSettings } from './settings.ts';
import type { LockCluster } from './state/lock-cluster.ts';
import {
  type CopiedApp,
  copyName,
  getComponentApp,
  httpPortName,
  type PortName,
  portNames,
  regionPortName,
  type ServerChoice,
  type StackPlan,
} from './state/plan.ts';
import { hasSystem } from './systems.ts';

/** Distance between the ports of an app's copies: 8081, 8091, … */
const copyPortStep = 10;
const highestPort = 65_535;
/** The smallest cluster that survives the loss of one node. */
const lockManagersDefault = 3;

/**
 * One request for each port that the stack needs with these settings.
 *
 * @param lockCluster the lock managers that have data
 */
export function listPortRequests(
  settings: StackSettings,
  lockCluster: LockCluster | null = null,
): PortRequest[] {
  const set: Readonly<Record<PortName, number | null>> = {
    app: settings.apiPort,
    api: settings.apiPort,
    worker: settings.workerPort,
    watcher: settings.watcherPort,
    reconciler: settings.reconcilerPort,
    lockmgr: settings.lockmgrPort,
    'lockmgr-http': settings.lockmgrHttpPort,
    postgres: settings.postgresPort,
    nats: settings.natsPort,
    kubernetes: settings.kubernetesPort,
    operator: settings.operatorPort,
    kinesis: settings.kinesisPort,
    dynamodb: settings.dynamodbPort,
    streams: settings.streamsPort,
  };
  const needed = findNeededPorts(settings);
  const request = (name: PortName): PortRequest => ({
    name,
    preferred: set[name] ?? preferredPorts[name],
    explicit: set[name] !== null,
    variable: `${(name === 'app' ? 'api' : name).replaceAll('-', '_').toUpperCase()}_PORT`,
  });
  const names = portNames.filter((name) => needed[name]);
  const lockManagers = needed.lockmgr ? lockManagerCounts(settings, lockCluster) : [1];
  const lockManagersTotal = lockManagers.reduce((sum, count) => sum + count, 0);
  const requests = [
    ...names.map(request),
    ...listCopyPortRequests(request('app'), 'app', needed.app ? settings.replicas : 1),
    ...listCopyPortRequests(request('worker'), 'worker', needed.worker ? settings.workers : 1),
    ...listCopyPortRequests(request('watcher'), 'watcher', needed.watcher ? settings.watchers : 1),
    ...listCopyPortRequests(request('lockmgr'), 'lockmgr', lockManagersTotal),
    ...listCopyPortRequests(request('lockmgr-http'), 'lockmgr', lockManagersTotal, httpPortName),
    ...listRegionPortRequests(request('lockmgr'), lockManagers),
  ];
  return requests.map((each) => {
    const port = lockCluster?.[each.name];
    return port === undefined ? each : { ...each, preferred: port, explicit: true, isFixed: true };
  });
}

function findNeededPorts(settings: StackSettings): Readonly<Record<PortName, boolean>> {
  // The name of the user's cluster doesn't matter here.
  const { aws, kubernetes, lockmgr, nats, postgres } = chooseServers(settings, settings.kubeconfig);
  const hasApps = settings.only === null;
  const hasSeparateApps = hasApps && !settings.singlePod;
  const hasStandIns = hasStreams(settings) && aws.kind === 'own';
  return {
    // The single pod has the port of the API.
    app: hasApps && settings.singlePod,
    api: hasSeparateApps,
    worker: hasSeparateApps,
    watcher: hasSeparateApps,
    reconciler: hasSeparateApps,
    operator: kubernetes.kind === 'own',
    postgres: postgres.kind === 'own',
    nats: nats.kind === 'own',
    kubernetes: kubernetes.kind === 'own',
    lockmgr: lockmgr.kind === 'own',
    'lockmgr-http': lockmgr.kind === 'own',
    kinesis: hasStandIns,
    dynamodb: hasStandIns,
    streams: hasStreams(settings),
  };
}

/** @param clusterName names the user's cluster and context, if KUBECONFIG is set */
export function chooseServers(
  settings: StackSettings,
  clusterName: string | null,
): Pick<StackPlan, 'postgres' | 'nats' | 'kubernetes' | 'lockmgr' | 'aws'> {
  const { databaseUrl, lockmgrAddress, natsUrl, only } = settings;
  const none = { kind: 'none' } as const;
  return {
    postgres: only === null ? choice(databaseUrl && withoutSecrets(databaseUrl)) : none,
    kubernetes: only === null ? choice(clusterName) : none,
    lockmgr: hasSystem(only, 'locks') ? choice(lockmgrAddress && lockmgrAddress.join(',')) : none,
    // The apps of the whole stack need NATS too.
    nats: hasSystem(only, 'streams') ? choice(natsUrl && withoutSecrets(natsUrl)) : none,
    aws: hasSystem(only, 'streams') ? awsChoice(settings) : none,
  };
}

/** The number of lock managers in each region. */
function lockManagerCounts(
  { lockmgrs, regions }: Pick<StackSettings, 'lockmgrs' | 'regions'>,
  lockCluster: LockCluster | null,
): number[] {
  if (lockCluster !== null) {
    const names = Object.keys(lockCluster);
    const nodes = names.filter((name) => getComponentApp(name) !== null).length;
    const others = Math.max(names.length - nodes - 1, 0);
    return [nodes - others, ...Array.from({ length: others }, () => 1)];
  }
  const first = lockmgrs === null ? lockManagersDefault : Number(lockmgrs);
  return [first, ...Array.from({ length: Number(regions ?? 1) - 1 }, () => 1)];
}

/** The ports on which regions reach each other, at the first lock manager of each region. */
function listRegionPortRequests(first: PortRequest, counts: readonly number[]): PortRequest[] {
  if (counts.length === 1) return [];
  return counts.map((_count, index) => {
    const before = counts.slice(0, index).reduce((sum, count) => sum + count, 0);
    return {
      ...first,
      name: regionPortName(copyName('lockmgr', before + 1)),
      preferred: Math.min(first.preferred + 1 + before * copyPortStep, highestPort),
      explicit: false,
    };
  });
}

/** Why the existing lock managers can't be started with these settings. Null if they can. */
export function lockClusterProblem(
  { lockmgrAddress, lockmgrPort, lockmgrs, regions, stack }: StackSettings,
  lockCluster: LockCluster | null,
): string | null {
  if (lockCluster === null || lockmgrAddress !== null) return null;
  const counts = lockManagerCounts({ lockmgrs, regions }, lockCluster);
  const remedy = `Remove the setting, or run ${makeCommand(stack, 'clean')} to delete the stack's data.`;
  if (lockmgrs !== null && Number(lockmgrs) !== counts[0]) {
    return `LOCKMGRS=${lockmgrs}: this stack was created with LOCKMGRS=${counts[0]}. ${remedy}`;
  }
  if (regions !== null && Number(regions) !== counts.length) {
    return `REGIONS=${regions}: this stack was created with REGIONS=${counts.length}. ${remedy}`;
  }
  const port = lockCluster['lockmgr'];
  if (lockmgrPort !== null && lockmgrPort !== port) {
    return `LOCKMGR_PORT=${lockmgrPort}: this stack was created with port ${port}. ${remedy}`;
  }
  return null;
}

/** Further copies of an app listen near the first one, on ports that are free. */
function listCopyPortRequests(
  first: PortRequest,
  app: CopiedApp,
  count: number,
  toName = (component: string) => component,
): PortRequest[] {
  return Array.from({ length: count - 1 }, (_unused, index) => ({
    ...first,
    name: toName(copyName(app, index + 2)),
    preferred: Math.min(first.preferred + (index + 1) * copyPortStep, highestPort),
    explicit: false,
  }));
}

/**
 * The plan for a start. If ports that were set aren't available, returns all of them instead.
 *
 * @param remembered ports of the last start
 * @param clusterName names the user's cluster and context, if KUBECONFIG is set
 * @param lockCluster the lock managers that have data
 * @param claim by default, nothing is reserved
 */
export async function makePlan(
  settings: StackSettings,
  remembered: Readonly<Record<string, number>>,
  clusterName: string | null,
  lockCluster: LockCluster | null = null,
  claim: Machine['claim'] = async () => true,
): Promise<Result<StackPlan, PortProblem[]>> {
  const requests = listPortRequests(settings, lockCluster);
  const chosen = await choosePorts(requests, remembered, { isFree: isPortFree, claim, pickPort });
  if (!chosen.ok) return fail(chosen.error);
  return ok({
    ...toPlanPorts(chosen.value),
    ...chooseServers(settings, clusterName),
    only: settings.only,
    operator: settings.operator,
    natsSyncsAlways: settings.natsSync === 'always',
    streams: hasStreams(settings),
    readyDeadlineMs: settings.readyDeadlineMs,
  });
}

/** External if the settings name endpoints, or AWS itself. */
function awsChoice(settings: StackSettings): ServerChoice {
  const { awsEndpointUrl, dynamodbEndpointUrl, kinesisEndpointUrl } = settings;
  const named = [kinesisEndpointUrl, dynamodbEndpointUrl, awsEndpointUrl].flatMap((url) =>
    url === null ? [] : [withoutSecrets(url)],
  );
  if (named.length > 0) return choice(named.join(', '));
  return choice(settings.streams === 'aws' ? 'AWS (default SDK configuration)' : null);
}

/** No streams in the user's own cluster: the pods would need an image that they can pull. */
function hasStreams({ kubeconfig, only, streams }: StackSettings): boolean {
  return hasSystem(only, 'streams') && streams !== 'off' && kubeconfig === null;
}

/** One line that explains why a port isn't available. */
export function describePortProblem(problem: PortProblem, stack: string): string {
  const { name, variable, port, reason } = problem;
  switch (reason) {
    case 'taken':
      return `${variable}=${port}: the port is in use. Stop the other program, or choose another port.`;
    case 'fixed':
      return `Port ${port} is in use, but ${name} can't use another one. Stop the other program, or delete the stack's data with ${makeCommand(stack, 'clean')}`;
    case 'repeated':
      return `${variable}=${port}: another component uses the same port. Choose a different one.`;
    default:
      return reason satisfies never;
  }
}

/** URLs without user, password and query. Drivers accept passwords in the query too. */
export function withoutSecrets(urls: string): string {
  return urls
    .split(',')
    .map((text) => {
      const url = new URL(text.trim());
      return `${url.protocol}//${url.host}${url.pathname}`;
    })
    .join(',');
}

function toPlanPorts(
  chosen: Readonly<Record<string, ChosenPort>>,
): Pick<StackPlan, 'ports' | 'moved'> {
  const of = (name: string): ChosenPort => chosen[name] ?? { port: 0, insteadOf: null };
  const ports = {
    ...Object.fromEntries(Object.entries(chosen).map(([name, { port }]) => [name, port])),
    app: of('app').port,
    // One of the two is 0, and the other one serves the API.
    api: of('api').port || of('app').port,
    worker: of('worker').port,
    watcher: of('watcher').port,
    reconciler: of('reconciler').port,
    lockmgr: of('lockmgr').port,
    'lockmgr-http': of('lockmgr-http').port,
    postgres: of('postgres').port,
    nats: of('nats').port,
    kubernetes: of('kubernetes').port,
    operator: of('operator').port,
    kinesis: of('kinesis').port,
    dynamodb: of('dynamodb').port,
    streams: of('streams').port,
  };
  const moved = Object.keys(ports).flatMap((name) => {
    const { port, insteadOf } = of(name);
    return insteadOf === null ? [] : [{ name, from: insteadOf, to: port }];
  });
  return { ports, moved };
}

function choice(shown: string | null): ServerChoice {
  return shown === null ? { kind: 'own' } : { kind: 'external', shown };
}
