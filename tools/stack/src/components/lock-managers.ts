/** Builds the environment of the stack's lock managers, including their peers' addresses. Pure. */
import { join } from 'node:path';
import { loopbackHost } from '../ports/probe.ts';
import type { StackFolder } from '../state/folder.ts';
import type { LockCluster } from '../state/lock-cluster.ts';
import {
  appComponentNames,
  getComponentApp,
  regionPortName,
  type StackPlan,
} from '../state/plan.ts';
import type { StackState } from '../state/state-file.ts';

/** The lock managers in the plan. */
export function lockManagerNames(plan: Pick<StackPlan, 'ports'>): string[] {
  return appComponentNames(plan).filter((name) => getComponentApp(name) === 'lockmgr');
}

/** The lock managers by region. Other regions connect to the first one of each region. */
function groupByRegion(plan: Pick<StackPlan, 'ports'>): string[][] {
  const regions: string[][] = [];
  for (const name of lockManagerNames(plan)) {
    const last = regions.at(-1);
    if (last === undefined || regionPortName(name) in plan.ports) regions.push([name]);
    else last.push(name);
  }
  return regions;
}

/** The client addresses of the plan's own lock managers: those of the first region. */
export function lockManagerAddresses(plan: Pick<StackPlan, 'ports'>): string[] {
  const [first = []] = groupByRegion(plan);
  return first.map((name) => `${loopbackHost}:${plan.ports[name]}`);
}

/** True if the stack has several regions, and so supports GLOBAL locks. */
export function hasRegions({ plan }: Pick<StackState, 'plan'>): boolean {
  return groupByRegion(plan).length > 1;
}

/** Addresses of the stack's lock managers. Null if the user's are used. */
export function getLockAddresses({ plan }: Pick<StackState, 'plan'>): readonly string[] | null {
  return plan.lockmgr.kind === 'own' ? lockManagerAddresses(plan) : null;
}

/** Connects an app to the stack's lock managers, or to the user's. */
export function lockClientEnvironment(plan: StackPlan): Record<string, string> {
  if (plan.lockmgr.kind === 'external') return { LOCKS_ADDRESS: plan.lockmgr.shown };
  const plainText = { LOCKS_CA_FILE: '', LOCKS_CERT_FILE: '', LOCKS_KEY_FILE: '' };
  return { LOCKS_ADDRESS: lockManagerAddresses(plan).join(','), ...plainText };
}

/** The ports that the plan's lock managers use to reach each other. */
export function toLockCluster(plan: Pick<StackPlan, 'ports'>): LockCluster {
  const names = lockManagerNames(plan).flatMap((name) => [name, regionPortName(name)]);
  const known = names.flatMap((name) => {
    const port = plan.ports[name];
    return port === undefined ? [] : [[name, port] as const];
  });
  return Object.fromEntries(known);
}

/** The environment of one node of the plan's cluster. */
export function memberEnvironment(
  folder: StackFolder,
  plan: Pick<StackPlan, 'ports'>,
  name: string,
): Record<string, string> {
  const regions = groupByRegion(plan);
  const nodes = regions.find((region) => region.includes(name)) ?? [name];
  const peers = nodes.map((each) => `${each}=${loopbackHost}:${plan.ports[each]}`);
  const own = nodeEnvironment(folder, name, plan.ports[name] ?? 0, peers);
  if (regions.length <= 1) return own;
  const ids = regions.map((_region, index) => `region-${index + 1}`);
  const index = regions.indexOf(nodes);
  const getRegionPort = (region: readonly string[]) => plan.ports[regionPortName(region[0] ?? '')];
  const others = regions.map(
    (region, each) => `${ids[each]}=${loopbackHost}:${getRegionPort(region)}`,
  );
  return {
    ...own,
    REGION_ID: ids[index] ?? '',
    REGION_PEERS: others.filter((_other, each) => each !== index).join(','),
    REGION_PORT: String(plan.ports[regionPortName(name)] ?? 0),
    // Only this machine can connect.
    REGION_TOKEN: 'the-regions-of-this-stack',
  };
}

/** A single node with its own data, for `make run-lockmgr` if no stack runs. */
export const standaloneLockManager = 'lockmgr-alone';

export function standaloneEnvironment(
  folder: StackFolder,
  grpcPort: number,
): Record<string, string> {
  return nodeEnvironment(folder, standaloneLockManager, grpcPort, []);
}

function nodeEnvironment(
  folder: StackFolder,
  name: string,
  grpcPort: number,
  peers: readonly string[],
): Record<string, string> {
  return {
    NODE_NAME: name,
    LOCKMGR_PEERS: peers.join(','),
    REGION_PEERS: '',
    // Empty means unset: the list of peers already has the address.
    ADVERTISED_ADDRESS: '',
    // Plain text on loopback, like the other servers of the stack.
    GRPC_TLS_CERT_FILE: '',
    GRPC_TLS_KEY_FILE: '',
    GRPC_TLS_CA_FILE: '',
    GRPC_TLS_CLIENT_CERTIFICATES: '',
    ADMIN_CERTIFICATE_NAMES: '',
    PEER_CERTIFICATE_NAMES: '',
    DATA_FOLDER: join(folder.data, name),
    GRPC_HOST: loopbackHost,
    GRPC_PORT: String(grpcPort),
  };
}
