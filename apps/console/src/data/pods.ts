/** The state of pods in a word, and the pods of each revision as tiles. */
import type { Schemas } from '@windlass/api-client';
import { formatCount } from '@windlass/base';
import type { Tone } from './format.ts';

type Desired = Pick<Schemas['Deployment'], 'revision' | 'replicas' | 'image'>;
type Pod = Pick<
  Schemas['Pod'],
  'name' | 'image' | 'revision' | 'ready' | 'reason' | 'restarts' | 'deletedAt'
>;

export function getPodState({ deletedAt, ready, reason, restarts }: Pod): {
  readonly tone: Tone;
  readonly word: string;
} {
  if (deletedAt !== null) return { tone: 'quiet', word: 'terminating' };
  if (ready) return { tone: 'healthy', word: 'ready' };
  if (reason === 'CrashLoopBackOff') return { tone: 'critical', word: 'crashing' };
  if (reason === 'NodeNotResponding') return { tone: 'critical', word: 'unreachable' };
  if (reason === null) return { tone: restarts > 0 ? 'warning' : 'progress', word: 'not ready' };
  if (/ContainerCreating|PodInitializing/.test(reason))
    return { tone: 'progress', word: 'starting' };
  return { tone: 'critical', word: 'failing' };
}

/** A pod, or the place of a pod that hasn't been created. */
type Tile = {
  readonly key: string;
  readonly tone: Tone;
  readonly word: string;
  readonly tooltip: string;
};

type RolloutLine = {
  readonly revision: number | null;
  readonly image: string;
  readonly tiles: readonly Tile[];
  /** The number of pods in each state, and their restarts. */
  readonly text: string;
};

/** A line for the current revision, and for each other one that has pods. Newest first. */
export function toRolloutLines(desired: Desired, pods: readonly Pod[]): RolloutLine[] {
  const active = pods.filter(({ deletedAt }) => deletedAt === null);
  const revisions = new Set([desired.revision, ...active.map(({ revision }) => revision)]);
  return [...revisions]
    .toSorted((a, b) => (b ?? 0) - (a ?? 0))
    .map((revision) => {
      const own = active.filter((pod) => pod.revision === revision);
      const missing = revision === desired.revision ? desired.replicas - own.length : 0;
      const tiles = [...own.map(toTile), ...Array.from({ length: missing }, toMissingTile)];
      const counts = [...Map.groupBy(tiles, ({ word }) => word)].map(
        ([word, { length }]) => `${length} ${word}`,
      );
      const restarts = own.reduce((sum, pod) => sum + pod.restarts, 0);
      if (restarts > 0) counts.push(formatCount(restarts, 'restart'));
      const image = own[0]?.image ?? desired.image;
      return { revision, image, tiles, text: counts.join(', ') || 'No pods' };
    });
}

function toTile(pod: Pod) {
  const state = getPodState(pod);
  const tooltip = `${pod.name}: ${pod.reason ?? state.word}, ${formatCount(pod.restarts, 'restart')}`;
  return { ...state, key: pod.name, tooltip };
}

function toMissingTile(_: unknown, index: number) {
  return { tone: 'quiet', word: 'not created', key: `${index}`, tooltip: 'Not created' } as const;
}
