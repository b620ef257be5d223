/**
 * Separates tenants on the leader: each may only use its own sessions, and a share of the
 * operations in progress. The lock machine enforces the shares of everything that is in the log.
 */
import { computeShare } from '@windlass/lock-machine';
import type { Operation, SessionOwner } from '@windlass/lock-wire';
import { type Batch, operationLoad } from './batch.ts';
import type { LeaderDeps } from './leader-deps.ts';

export const foreignSessionMessage = 'session_id: the session belongs to another tenant';

export class Tenants {
  readonly #deps: LeaderDeps;
  /** For each tenant, the load of its operations that aren't applied yet. */
  readonly #loads = new Map<string, number>();

  constructor(deps: LeaderDeps) {
    this.#deps = deps;
    const { batcher, machine, settings } = deps;
    if (settings.hasClientAuth) return;
    // Client authentication was turned off, so the shares must end too.
    for (const { sessionId } of machine.sessions()) {
      if (machine.findOwner(sessionId)) batcher.add({ kind: 'set-owner', sessionId });
    }
  }

  /**
   * True if the client may use the session. If the session has no owner, because it is older than
   * client authentication, the client gets it: it knows the secret ID. A changed share or mode also
   * reaches the session here.
   */
  admit(sessionId: number, owner: SessionOwner | undefined): boolean {
    if (owner === undefined) return true;
    const known = this.#deps.machine.findOwner(sessionId);
    if (known === undefined) return true;
    if (known !== null && known.tenant !== owner.tenant) return !this.report(owner, 'session');
    if (known?.sharePercent !== owner.sharePercent || known.isEnforced !== owner.isEnforced) {
      this.#deps.batcher.add({ kind: 'set-owner', sessionId, owner });
    }
    return true;
  }

  /** True if the tenant has used up its share of `loadMax`, and must be rejected. */
  isOverloaded(owner: SessionOwner | undefined, loadMax: number): boolean {
    if (owner === undefined) return false;
    const share = computeShare(loadMax, owner);
    const load = this.#loads.get(owner.tenant) ?? 0;
    return load >= share && this.report(owner, 'inflightOperationsMax');
  }

  /** Call this right after the operation was added to the batcher. */
  addLoad(owner: SessionOwner | undefined, operation: Operation): void {
    if (owner === undefined) return;
    const load = operationLoad(operation);
    add(this.#loads, owner.tenant, load);
    add(this.#deps.batcher.current.tenantLoads, owner.tenant, load);
  }

  applied({ tenantLoads }: Batch): void {
    for (const [tenant, load] of tenantLoads) add(this.#loads, tenant, -load);
  }

  /** Reports a violation. Returns true if it must be denied. */
  report(owner: SessionOwner, reason: string): boolean {
    this.#deps.outbox.notice({ kind: 'tenant-violation', owner, reason });
    return owner.isEnforced;
  }
}

function add(loads: Map<string, number>, tenant: string, load: number): void {
  const sum = (loads.get(tenant) ?? 0) + load;
  if (sum === 0) loads.delete(tenant);
  else loads.set(tenant, sum);
}
