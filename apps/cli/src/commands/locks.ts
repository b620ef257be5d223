/** `lock release`. For `lock run`, which doesn't use the API, see ../lock-run. */
import { bodyOf, type Schemas } from '@windlass/api-client';
import { Failure } from '../failure.ts';
import type { Session } from '../session.ts';

type Scope = Schemas['ForceRelease']['scope'];
export type ReleaseOptions = {
  readonly reason: string;
  readonly token?: number;
  readonly scope?: Scope;
};

export async function findLock(
  { api }: Session,
  scope: Scope,
  key: string,
): Promise<Schemas['Lock']> {
  for await (const lock of api.list('/api/v1/locks', { query: { scope, prefix: key } })) {
    if (lock.key === key) return lock;
  }
  throw new Failure('not-found', `The ${scope} lock "${key}" is not held.`);
}

export async function release(
  session: Session,
  key: string,
  options: ReleaseOptions,
): Promise<void> {
  const { reason, scope = 'REGIONAL' } = options;
  const token = options.token ?? onlyToken(await findLock(session, scope, key));
  const body = { scope, key, token, reason };
  const { summary } = await bodyOf(session.api.POST('/api/v1/locks/force-release', { body }));
  session.out.print({ data: { scope, key, token, summary }, names: [key], lines: [summary] });
}

function onlyToken({ key, holders, holderCount }: Schemas['Lock']): number {
  if (holderCount === 1 && holders[0] !== undefined) return holders[0].token;
  throw new Failure('usage', `"${key}" has ${holderCount} holders. Choose one with --token.`, {
    notes: holders.map(({ summary }) => summary),
  });
}
