/** Lock manager clusters in several regions, which share GLOBAL locks. */
import { type LockmgrCluster, startLockmgr } from './lockmgr.ts';
import { freePorts } from './ports.ts';

export type RegionsOptions<Region extends string> = {
  /** Number of nodes in each region: 1, 3 or 5. */
  readonly sizes: Readonly<Record<Region, number>>;
  readonly env?: Readonly<Record<string, string>>;
  /** More settings for one region. They override `env`. */
  readonly regionEnv?: (region: string) => Readonly<Record<string, string>>;
  /** A module to run instead of the app's main.ts. */
  readonly program?: string;
  /**
   * The port on which one region reaches another one, which listens on the given port. By default,
   * the same. The link is `<from>-<to>`.
   */
  readonly seenAt?: (port: number, link: string) => Promise<number>;
};

export type LockmgrRegions<Region extends string = string> = {
  readonly clusters: Readonly<Record<Region, LockmgrCluster>>;
  /** All nodes of all regions. */
  readonly addresses: readonly string[];
  /** The region that leads the GLOBAL locks, according to its nodes. Rejects if there is none now. */
  readonly leading: () => Promise<LockmgrCluster>;
  readonly stop: () => Promise<void>;
  readonly [Symbol.asyncDispose]: () => Promise<void>;
};

const regionToken = 'a-token-of-the-regions';

/** @throws ServerStartError as startLockmgr does */
export async function startRegions<Region extends string>({
  env,
  program,
  regionEnv,
  seenAt = (port) => Promise.resolve(port),
  sizes,
}: RegionsOptions<Region>): Promise<LockmgrRegions<Region>> {
  const regions = Object.entries<number>(sizes);
  const ports = await freePorts(regions.length);
  const started = await Promise.all(
    regions.map(async ([region, nodes], at) => {
      const others = [...regions.entries()].filter(([index]) => index !== at);
      const peers = await Promise.all(
        others.map(async ([index, [other]]) => {
          const port = await seenAt(ports[index] ?? 0, `${region}-${other}`);
          return `${other}=127.0.0.1:${port}`;
        }),
      );
      const cluster = await startLockmgr({
        nodes,
        ...(program === undefined ? {} : { program }),
        env: {
          REGION_TOKEN: regionToken,
          ...env,
          ...regionEnv?.(region),
          REGION_ID: region,
          REGION_PEERS: peers.join(),
        },
        // The other regions know the first node, which forwards calls.
        nodeEnv: (name) => ({ REGION_PORT: name === 'lockmgr-0' ? String(ports[at]) : '0' }),
      });
      return [region, cluster] as const;
    }),
  );
  const clusters = started.map(([, cluster]) => cluster);
  const stop = async () => void (await Promise.all(clusters.map((cluster) => cluster.stop())));
  return {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- fromEntries forgets the names
    clusters: Object.fromEntries(started) as Record<Region, LockmgrCluster>,
    addresses: clusters.flatMap(({ addresses }) => addresses),
    leading: () => findLeading(clusters),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

async function findLeading(regions: readonly LockmgrCluster[]): Promise<LockmgrCluster> {
  for (const region of regions) {
    for (const node of region.nodes) {
      const metrics = await (await fetch(`${node.httpUrl()}/metrics`)).text();
      if (/^windlass_lockmgr_regions_is_leader\{[^}]*\} 1$/m.test(metrics)) return region;
    }
  }
  throw new Error('no region is the leader');
}
