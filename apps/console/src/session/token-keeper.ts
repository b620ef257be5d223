/** Decides when a token is renewed. It needs no timer, because each API request calls it. */

export type Tokens = {
  readonly accessToken: string;
  readonly refreshToken: string | null;
  /** Infinite if the provider sent no expiry. */
  readonly lifetimeMs: number;
};

type Renewal = {
  /** The wall clock, because it keeps running while a laptop sleeps. */
  readonly nowMs: () => number;
  readonly refresh: (refreshToken: string) => Promise<Tokens>;
  /** Leaves the page. */
  readonly logInAgain: () => Promise<void>;
};

/** Fractions of a token's lifetime. Between the two, a failed refresh is retried. */
const refreshShare = 0.6;
const logInShare = 0.9;
/** Otherwise, tokens that expire immediately would cause a redirect loop. */
const logInAgeMinMs = 30_000;

/** The function never fails. If it can't renew the token, the page shows the API's 401. */
export function keepToken(first: Tokens, renewal: Renewal): () => Promise<string> {
  let tokens = first;
  let receivedAtMs = renewal.nowMs();
  /** Shared by all calls, because a refresh token may only work once. */
  let running: Promise<void> | null = null;
  const ageMs = () => renewal.nowMs() - receivedAtMs;

  async function renew(): Promise<void> {
    const { refreshToken } = tokens;
    const next =
      refreshToken === null ? null : await renewal.refresh(refreshToken).catch(() => null);
    if (next !== null) {
      tokens = { ...next, refreshToken: next.refreshToken ?? refreshToken };
      receivedAtMs = renewal.nowMs();
    } else if (ageMs() >= Math.max(tokens.lifetimeMs * logInShare, logInAgeMinMs)) {
      await renewal.logInAgain().catch(() => null);
    }
  }

  return async () => {
    if (ageMs() >= tokens.lifetimeMs * refreshShare) {
      running ??= renew().finally(() => {
        running = null;
      });
      await running;
    }
    return tokens.accessToken;
  };
}
