import type { Schemas } from './calls.ts';

/** CPU is in millicores, and memory in bytes. */
export type PodUsage = {
  /** Null if no container has been measured. */
  readonly used: number | null;
  /** Null if any container has no limit. */
  readonly limit: number | null;
  readonly text: string;
};

/** The total of a pod's measured containers, with a text such as `410Mi / 512Mi`. */
export function sumUsage({ containers }: Schemas['Pod'], resource: 'cpu' | 'memory'): PodUsage {
  const all = containers.flatMap((each) => each[resource] ?? []);
  const measured = all.filter(({ used }) => used !== null);
  const counted = measured.length > 0 ? measured : all;
  const sum = (field: 'used' | 'limit') => counted.reduce((n, each) => n + (each[field] ?? 0), 0);
  const used = measured.length > 0 ? sum('used') : null;
  // One container without a limit leaves the pod without one.
  const limit = (counted.every((each) => each.limit) && sum('limit')) || null;
  const format = (n: number) => (resource === 'cpu' ? `${n}m` : `${Math.ceil(n / 2 ** 20)}Mi`);
  const text = (used === null ? '-' : format(used)) + (limit ? ` / ${format(limit)}` : '');
  return { used, limit, text };
}
