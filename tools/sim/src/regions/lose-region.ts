/** A whole region is lost for a while. */
import type { Random } from '@windlass/base';
import type { Endpoint } from '../world/network.ts';
import type { World } from '../world/world.ts';
import { parseRegion } from './region-layout.ts';

export type NodeInRegion = {
  readonly name: string;
  readonly endpoint: Endpoint;
  readonly node: { readonly crash: () => void; readonly start: () => void };
};

const lossMaxMs = 4_000;
const slowMaxMs = 200;

/** The region crashes, is cut off in one or both directions, or responds slowly. */
export function loseRegion(
  { network, scheduler, trace }: World,
  random: Random,
  region: string,
  nodes: readonly NodeInRegion[],
): void {
  const lost = nodes.filter(({ name }) => parseRegion(name) === region);
  const endpoints = (some: readonly NodeInRegion[]) => some.map(({ endpoint }) => endpoint);
  const [inside, outside] = [
    endpoints(lost),
    endpoints(nodes.filter((each) => !lost.includes(each))),
  ];
  const lastsMs = random.integer(100, lossMaxMs);
  const kind = random.pick(['crashes', 'is cut off', 'is not heard', 'hears nothing', 'is slow']);
  trace.add('region', region, kind, 'for', lastsMs);
  if (kind === 'crashes') {
    for (const { node } of lost) {
      node.crash();
      scheduler.after(lastsMs, () => node.start());
    }
    return;
  }
  const extraMs = random.integer(10, slowMaxMs);
  for (const near of inside) {
    for (const far of outside) {
      if (kind === 'is slow') {
        network.slow(near, far, extraMs);
        network.slow(far, near, extraMs);
      }
      if (kind === 'is cut off' || kind === 'is not heard') network.cut(near, far);
      if (kind === 'is cut off' || kind === 'hears nothing') network.cut(far, near);
    }
  }
  scheduler.after(lastsMs, () => network.healAll(inside, outside));
}
