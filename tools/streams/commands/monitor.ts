/** `make monitor`: shows pods, processes, metadata, leases and lag, every 10 s and on changes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { readConsumers } from '@windlass/tool-stack';
import { parseLag, readFleetMetrics, readPods } from '../fleet/read-fleet.ts';
import { type FleetSeen, fleetLines, leaseCounts, parseOverflow } from '../fleet/render.ts';
import type { Fleet } from '../fleet/scenarios.ts';
import { runWithFleet } from './open.ts';
import { print } from './print.ts';

const pollMs = 1_000;
/** Ages and lag are shown this often, even if nothing else changes. */
const refreshMs = 10_000;

await runWithFleet(async (fleet) => {
  // Without a terminal, it prints once, for scripts.
  const isLive = process.stdout.isTTY;
  let shown = '';
  let shownMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    const seen = await readFleet(fleet);
    const what = digest(seen);
    if (what !== shown || performance.now() - shownMs >= refreshMs) {
      shown = what;
      shownMs = performance.now();
      show(seen, fleet.settings.location, isLive);
    }
    if (!isLive) return 0;
    await sleep(pollMs);
  }
});

async function readFleet(fleet: Fleet): Promise<FleetSeen> {
  const { settings } = fleet;
  const consumers = readConsumers(settings.consumersFile);
  const [metadata, leases, pods, metrics] = await Promise.all([
    fleet.metadata(),
    fleet.leases(),
    settings.replicasFile === null ? readPods(settings) : null,
    readFleetMetrics(settings),
  ]);
  return { metadata, leases, pods, consumers, metrics, lag: parseLag(metrics) };
}

/** Changes that are shown immediately. Heartbeats, ages and lag aren't. */
function digest({ consumers, leases, metadata, metrics }: FleetSeen): string {
  return JSON.stringify([
    metadata.coordinator,
    parseOverflow(metrics),
    [...leaseCounts(leases).byOwner],
    consumers.map(({ isReady, pid }) => [pid, isReady]),
  ]);
}

function show(seen: FleetSeen, location: string, isLive: boolean): void {
  const clear = '\u001b[2J\u001b[H';
  if (isLive) process.stdout.write(clear);
  print(`${new Date().toISOString()}, ${location}`);
  for (const line of fleetLines(seen)) print(line);
}
