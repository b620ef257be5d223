/**
 * Decides which deployment or database a name means. Pure.
 *
 * A resource is stored under the name that it was created with: `web`, which is global, or
 * `web.shop`. A namespace has only one of the two at a time, and both forms find it.
 */
import type { ResourceIdentity } from '@windlass/team-model';
import type { Target } from '../../common/http/target.ts';
import type { WrittenTarget } from './declaration.ts';

/** The resources with either form of the name, divided by whether the caller can see them. */
export type Candidates = Readonly<Record<'visible' | 'hidden', readonly ResourceIdentity[]>>;

type Options = {
  /** The request would create a missing resource, so a deleted one doesn't count. */
  readonly creates: true | undefined;
  readonly defaultNamespace: string;
};

export function chooseByName(
  written: WrittenTarget,
  { visible, hidden }: Candidates,
  options: Options,
): Pick<Target, 'resource' | 'hiddenResource'> {
  const resource = choose(written, visible, options);
  const isLive = resource !== null && !resource.isDeleted;
  return { resource, hiddenResource: isLive ? null : choose(written, hidden, options) };
}

function choose(
  written: WrittenTarget,
  candidates: readonly ResourceIdentity[],
  { creates, defaultNamespace }: Options,
): ResourceIdentity | null {
  const relevant = candidates.filter(({ isDeleted }) => !(creates && isDeleted));
  const exact = relevant.find(({ name }) => name === written.name);
  if (exact?.isDeleted === false) return exact;
  // A repeated deletion of `web` in `shop` must not continue with `web.default`.
  const place = written.namespace ?? exact?.namespace ?? defaultNamespace;
  const here = relevant.filter(({ namespace }) => namespace === place);
  return here.find(({ isDeleted }) => !isDeleted) ?? exact ?? here[0] ?? null;
}
