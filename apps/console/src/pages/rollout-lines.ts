import type { Schemas } from '@windlass/api-client';

type Desired = Pick<Schemas['Deployment'], 'revision' | 'replicas'>;
type Pod = Pick<Schemas['Pod'], 'revision' | 'ready' | 'deletedAt'>;

export type RolloutLine = {
  readonly name: string;
  readonly isCurrent: boolean;
  readonly text: string;
  /** The fraction of the bar, from 0 to 1. */
  readonly share: number;
};

/** A line for the current revision, and for each other one that has pods. Newest first. */
export function toRolloutLines(desired: Desired, pods: readonly Pod[]): RolloutLine[] {
  const active = pods.filter(({ deletedAt }) => deletedAt === null);
  const revisions = new Set([desired.revision, ...active.map(({ revision }) => revision)]);
  return [...revisions]
    .toSorted((a, b) => (b ?? 0) - (a ?? 0))
    .map((revision) => {
      const own = active.filter((pod) => pod.revision === revision);
      const ready = own.filter((pod) => pod.ready).length;
      const isCurrent = revision === desired.revision;
      return {
        name: revision === null ? 'unmanaged' : `rev ${revision}`,
        isCurrent,
        text: isCurrent
          ? describeCurrent(ready, own.length, desired)
          : describeOlder(ready, own.length),
        share: ready / Math.max(1, desired.replicas),
      };
    });
}

function describeCurrent(ready: number, count: number, { replicas }: Desired): string {
  const text = count === 0 ? 'no pods' : `${ready} of ${count} ready`;
  return count === replicas ? text : `${text}, ${replicas} desired`;
}

function describeOlder(ready: number, count: number): string {
  const text = ready === count ? `${ready} ready` : `${ready} of ${count} ready`;
  return ready === 0 ? text : `${text}, serving traffic`;
}
