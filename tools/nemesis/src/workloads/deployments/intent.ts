/** The desired state of a deployment, with the fields that the nemesis changes. Pure. */
import { type Random, required } from '@windlass/base';

export type Intent = {
  readonly image: string;
  readonly replicas: number;
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly paused: boolean;
};

/** An API request that changes the desired state. `after` is null for a deletion. */
export type Mutation = {
  readonly operation: 'CREATE' | 'UPDATE' | 'SCALE' | 'PAUSE' | 'RESUME' | 'DELETE';
  readonly body: Readonly<Record<string, unknown>> | null;
  readonly after: Intent | null;
};

const images = ['nginx:1.26', 'nginx:1.27', 'nginx:1.28', 'httpd:2.4'] as const;
/** Pods are the most expensive part of a run. */
const replicasMax = 3;

export function chooseCreation(identifier: string, random: Random): Mutation {
  const after: Intent = {
    image: random.pick(images),
    replicas: random.integer(0, replicasMax),
    env: createMarker(random),
    paused: false,
  };
  const { image, replicas, env } = after;
  return { operation: 'CREATE', body: { identifier, image, replicas, env }, after };
}

/** A change of the current state. One in seven deletes the deployment. */
export function chooseChange(current: Intent, random: Random): Mutation {
  const kind = random.pick([...updates, 'SCALE', 'SCALE', 'PAUSE', 'DELETE'] as const);
  switch (kind) {
    case 'UPDATE': {
      const image = random.pick(images);
      const env = createMarker(random);
      return { operation: kind, body: { image, env }, after: { ...current, image, env } };
    }
    case 'SCALE': {
      const replicas = random.integer(0, replicasMax);
      return { operation: kind, body: { replicas }, after: { ...current, replicas } };
    }
    case 'PAUSE': {
      const paused = !current.paused;
      return { operation: paused ? 'PAUSE' : 'RESUME', body: null, after: { ...current, paused } };
    }
    case 'DELETE':
      return { operation: kind, body: null, after: null };
    default:
      return kind satisfies never;
  }
}

const updates = ['UPDATE', 'UPDATE', 'UPDATE'] as const;

/** A unique value, which shows in the cluster which request was applied. */
function createMarker(random: Random): Intent['env'] {
  return [{ name: 'MARK', value: String(random.integer(0, 2 ** 31)) }];
}

/** What differs, or null. */
export function difference(desired: Intent, seen: Intent): string | null {
  const names = ['image', 'replicas', 'env', 'paused'] as const;
  const differing = names.filter(
    (name) => JSON.stringify(desired[name]) !== JSON.stringify(seen[name]),
  );
  if (differing.length === 0) return null;
  return differing
    .map((name) => {
      const pair = [desired[name], seen[name]].map((value) => JSON.stringify(value));
      return `${name} is ${required(pair[1], 'seen')}, not ${required(pair[0], 'desired')}`;
    })
    .join('; ');
}
