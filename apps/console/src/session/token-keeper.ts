/** Decides when a token is renewed. It needs no timer, because each API request calls it. */
import { required } from '@windlass/base';
import type { SharedLogin, Tokens } from './shared-login.ts';

/** What the provider sends for a refresh token. Without a new one, the old one stays valid. */
export type Grant = Pick<Tokens, 'accessToken' | 'refreshToken' | 'lifetimeMs'>;

type Renewal = {
  /** The wall clock. */
  readonly nowMs: () => number;
  /** @throws after a transient failure */
  readonly refresh: (refreshToken: string) => Promise<Grant | 'rejected'>;
  /** Leaves the page. */
  readonly logInAgain: () => Promise<void>;
};

/** Fractions of a token's lifetime. Between the two, a failed refresh is retried. */
const refreshShare = 0.6;
const logInShare = 0.9;
/** Otherwise, tokens that expire immediately would cause a redirect loop. */
const logInAgeMinMs = 30_000;

/** The function never fails. If it can't renew the token, the page shows the API's 401. */
export function keepToken<Login extends Tokens>(
  shared: SharedLogin<Login>,
  renewal: Renewal,
): () => Promise<string> {
  /** Shared by all calls, because a refresh token may only work once. */
  let running: Promise<void> | null = null;
  const read = () => required(shared.current, 'a login');
  const ageMs = () => renewal.nowMs() - read().receivedAtMs;
  const hasUsed = (share: number) => ageMs() >= read().lifetimeMs * share;

  async function getNext(old: Login, refreshToken: string): Promise<Login | null> {
    const grant = await renewal.refresh(refreshToken).catch(() => null);
    if (grant === null) return null;
    const next = { ...old, version: old.version + 1 };
    if (grant === 'rejected') return { ...next, refreshToken: null };
    const receivedAtMs = renewal.nowMs();
    return { ...next, ...grant, refreshToken: grant.refreshToken ?? refreshToken, receivedAtMs };
  }

  async function renew(): Promise<void> {
    const old = read();
    const { refreshToken } = old;
    if (refreshToken !== null) {
      // While the old token is good, a frozen tab must not delay this tab's requests.
      const hasTried = await shared.replace(() => getNext(old, refreshToken), hasUsed(logInShare));
      // A tab that was frozen can receive tokens that are already due.
      const hasReceived = !hasTried && read() !== old;
      if (hasReceived && hasUsed(refreshShare)) return renew();
    }
    if (hasUsed(logInShare) && ageMs() >= logInAgeMinMs) {
      await renewal.logInAgain().catch(() => null);
    }
  }

  return async () => {
    if (hasUsed(refreshShare)) {
      running ??= renew().finally(() => {
        running = null;
      });
      await running;
    }
    return read().accessToken;
  };
}
