/**
 * The members for a new global group: the nodes of this region, and those that the other regions
 * report. The group is created only when all regions list each other.
 */
import { status } from '@grpc/grpc-js';
import type { GrpcError } from '@windlass/grpc';
import type { RegionDescription } from '@windlass/proto/lock/internal/v1/raft';
import type { Log } from '@windlass/telemetry';
import { type PeerAddress, parsePeers } from '../base/settings.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import { getRegionNodes, memberName, type RegionSettings } from './region-routes.ts';

/** Enough for distant regions. A running node responds immediately. */
const probeDeadlineMs = 3_000;

type RosterDeps = {
  readonly settings: RegionSettings;
  readonly calls: Pick<PeerCalls, 'probe'>;
  readonly log: Log;
};

type OwnRegion = {
  readonly id: string;
  /** The names of this region's nodes. */
  readonly nodes: string[];
  /** The IDs of the other regions. */
  readonly peers: string[];
};

/** What this node reports about its region to other regions. */
export function describeRegion(settings: RegionSettings): OwnRegion {
  const nodes = [...getRegionNodes(settings).keys()];
  const peers = parsePeers(settings.regionPeers).map(({ name }) => name);
  return { id: settings.regionId, nodes, peers };
}

/** Finds all other members. An unreachable region appears as one member without an address. */
export function createRoster({
  calls,
  log,
  settings,
}: RosterDeps): () => Promise<readonly PeerAddress[]> {
  const own = describeRegion(settings);
  const known = new Map<string, readonly string[]>();
  const logged = new Map<string, string>();

  /** Logs a problem once, until it changes. */
  function logProblem(region: string, problem: string): void {
    if (logged.get(region) !== problem) log.warn('region_not_ready', { region, problem });
    logged.set(region, problem);
  }

  async function probeRegion(region: string): Promise<void> {
    const probed = await calls.probe(memberName(region, ''), {}, probeDeadlineMs);
    const problem = probed.ok
      ? findMismatch(own, region, probed.value.region)
      : describeProbeError(probed.error);
    if (problem === null && probed.ok) known.set(region, probed.value.region?.nodes ?? []);
    else logProblem(region, problem ?? '');
  }

  return async (): Promise<readonly PeerAddress[]> => {
    await Promise.all(own.peers.filter((region) => !known.has(region)).map(probeRegion));
    const self = memberName(own.id, settings.nodeName);
    const names = [own.id, ...own.peers].flatMap((region) =>
      (region === own.id ? own.nodes : (known.get(region) ?? [])).map((node) =>
        memberName(region, node),
      ),
    );
    const unknown = own.peers.filter((region) => !known.has(region));
    return [
      ...names.filter((name) => name !== self).map((name) => ({ name, address: name })),
      ...unknown.map((region) => ({ name: region, address: '' })),
    ];
  };
}

const unavailable: number = status.UNAVAILABLE;

/** A region without REGION_PEERS keeps its gateway closed, so it can't report the cause itself. */
function describeProbeError({ code, message }: GrpcError): string {
  if (code !== unavailable) return message;
  return `it is unreachable; check that its nodes are running with REGION_PEERS and REGION_TOKEN (${message})`;
}

function findMismatch(
  own: OwnRegion,
  region: string,
  response: RegionDescription | undefined,
): string | null {
  if (response === undefined) return "REGION_PEERS isn't set on its nodes";
  if (response.id !== region) return `its REGION_ID is ${response.id}`;
  const expected = [own.id, ...own.peers].toSorted().join(', ');
  const listed = [response.id, ...response.peers].toSorted().join(', ');
  return expected === listed
    ? null
    : `it lists the regions ${listed}, but this region lists ${expected}`;
}
