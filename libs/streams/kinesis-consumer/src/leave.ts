/**
 * Hands over everything before the worker stops: marks its row as leaving, gives its leases to the
 * remaining workers, and deletes its row. If DynamoDB times out, the leases expire.
 */
import { filterRunnable } from '@windlass/stream-model';
import { forEachConcurrently, within } from './concurrency.ts';
import type { FleetView } from './fleet/fleet-view.ts';
import type { Heartbeat } from './heartbeat.ts';
import type { HeldLeases } from './held-leases.ts';
import type { KclDuties } from './kcl/duties.ts';
import type { KclPresence } from './kcl/presence.ts';
import type { ConsumerPorts } from './ports/index.ts';
import type { Rebalancer } from './rebalance.ts';
import { type ConsumerSettings, computeShutdownStepMs } from './settings.ts';

type LeaveDeps = {
  readonly ports: ConsumerPorts;
  readonly settings: ConsumerSettings;
  readonly view: FleetView;
  readonly presence: KclPresence;
  readonly duties: KclDuties;
  readonly heldLeases: HeldLeases;
  readonly heartbeat: Heartbeat;
  readonly rebalancer: Rebalancer;
  /** The last round of rebalancing. It may still be taking leases. */
  readonly rebalancing: Promise<void>;
  /** Aborts when the worker no longer waits for the handovers. */
  readonly ended: AbortSignal;
};

/**
 * Shuts the worker down. However long draining takes, at least `handoverMs` remains for the table
 * writes.
 */
export async function leave(deps: LeaveDeps): Promise<void> {
  const { heldLeases, ports, settings } = deps;
  const { drainMs, handoverMs } = settings;
  const { time } = ports;
  const stepMs = computeShutdownStepMs(settings);
  const deadlineMs = time.monotonicMs() + stepMs + handoverMs;
  const leaving = leaveFleet(deps, stepMs);
  await within(time, stepMs + drainMs, Promise.race([leaving, heldLeases.drained()]));
  await within(time, Math.max(handoverMs, deadlineMs - time.monotonicMs()), leaving);
}

async function leaveFleet(deps: LeaveDeps, stepMs: number): Promise<void> {
  const { duties, ended, heartbeat, ports, rebalancing } = deps;
  const { hints, time } = ports;
  const [saved] = await Promise.all([
    within(time, stepMs, heartbeat.saveRow()),
    within(time, stepMs, rebalancing),
    within(time, stepMs, duties.leave()),
  ]);
  if (saved?.ok === true && saved.value === 'replaced') return;
  // If the last heartbeat failed, this read would too. Use the time for the handovers instead.
  if (saved?.ok === true) await within(time, stepMs, readWorkers(deps));
  await handOverAll(deps);
  await releaseLateLeases(deps);
  if (ended.aborted) return;
  await heartbeat.deleteRow(stepMs);
  hints.send();
}

/** Workers that have started to stop since the last read get no more leases. */
async function readWorkers({ ports, view }: LeaveDeps): Promise<void> {
  const fleet = await ports.fleet.read();
  if (fleet.ok) view.recordWorkers(fleet.value.workers, ports.time.monotonicMs());
}

/**
 * Our own workers are preferred, and are notified by a hint. If there are none, KCL 3.x workers get
 * the leases, and find them within a third of the failover time.
 *
 * For 2.x workers, the leases are released instead. They take a lease without an owner at their
 * next scan, but wait for the failover time if the owner has gone.
 */
async function handOverAll(deps: LeaveDeps): Promise<void> {
  const { heldLeases, ports, presence, rebalancer, settings } = deps;
  const nextOwners = rebalancer.planNextOwners();
  await Promise.all(
    heldLeases.all().map(async ({ held: { leaseKey }, over }, index) => {
      const to = nextOwners.get(leaseKey) ?? presence.pickReceiver(index);
      // A handover that started earlier may have more time than a worker that is stopping.
      const msMax = settings.drainMs + settings.handoverMs;
      await within(ports.time, msMax, heldLeases.handOver(leaseKey, to, 'leaving'));
      await within(ports.time, settings.handoverMs, over);
    }),
  );
}

/** Releases leases that this worker got while stopping, so that they don't have to expire. */
async function releaseLateLeases({ heldLeases, ports }: LeaveDeps): Promise<void> {
  const scanned = await ports.leases.scan();
  if (!scanned.ok) return;
  const late = heldLeases.notYetAdopted(filterRunnable(scanned.value.leases));
  await forEachConcurrently(late, (lease) => ports.leases.release(lease, lease.checkpoint));
}
