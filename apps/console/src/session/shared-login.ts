/**
 * One login for all tabs, because some providers keep only one refresh token per user. Each tab has
 * a copy in memory, and sends every change to the others. No tab leads, so any of them can close.
 * Web Locks need HTTPS or localhost, but so does the login. Read next: token-keeper.ts.
 */

export type Tokens = {
  /** The provider's ID of the user. */
  readonly user: string;
  /** The highest wins. It starts at the time of the login in ms, and each change adds 1. */
  readonly version: number;
  readonly accessToken: string;
  /** Null if the provider sent none, or has rejected it. */
  readonly refreshToken: string | null;
  /** The wall clock, because all tabs have it, and it keeps running while a laptop sleeps. */
  readonly receivedAtMs: number;
  /** Infinite if the provider sent no expiry. */
  readonly lifetimeMs: number;
};

type Tab = {
  /** Only tabs with the same name share their login. */
  readonly name: string;
  /** Once it is aborted, this tab neither shares nor renews its login. */
  readonly signedOut: AbortSignal;
  /** Someone else has signed in. The page must be reloaded, because it has this user's data. */
  readonly onOtherUser: () => void;
};

/** A tab responds in milliseconds, unless it is frozen. */
const responseWaitMs = 3_000;
/** Longer than a request to the provider, and shorter than the deadline of one to the API. */
const renewalWaitMs = 6_000;
const question = 'Is anyone signed in?';

export class SharedLogin<Login extends Tokens> {
  /** Null until `publish` or `join` has supplied one. */
  current: Login | null = null;
  /** Aborted when `current` changes. */
  #outdated = new AbortController();
  readonly #tab: Tab;
  readonly #channel: BroadcastChannel;

  constructor(tab: Tab) {
    this.#tab = tab;
    this.#channel = new BroadcastChannel(tab.name);
    const receive = ({ data }: MessageEvent) => {
      if (data !== question) this.#take(data);
      else if (this.current !== null) this.#send(this.current);
    };
    this.#channel.addEventListener('message', receive, { signal: tab.signedOut });
  }

  /** Fetches the login of another tab. `current` stays null if there is none. */
  async join(): Promise<void> {
    const { name } = this.#tab;
    const signal = this.#untilOutdated(responseWaitMs);
    this.#send(question);
    // Each tab with a login holds this lock. So it is granted if there is no tab to wait for.
    const release = await acquire(name, { signal });
    release?.();
  }

  publish(login: Login): void {
    this.#take(login);
    this.#send(login);
  }

  /**
   * Publishes the successor of the current login, unless another tab is doing that.
   *
   * @param getNext never fails. After null, the login stays, and any tab can try again.
   * @param waits for the other tab, and takes over if it fails or closes
   * @returns true if this tab has called `getNext`
   */
  async replace(getNext: () => Promise<Login | null>, waits: boolean): Promise<boolean> {
    const old = this.current;
    // This tab may have missed a change, for example while a debugger paused it.
    this.#send(question);
    const options = waits ? { signal: this.#untilOutdated(renewalWaitMs) } : { ifAvailable: true };
    const release = await acquire(`${this.#tab.name} ${old?.version}`, options);
    if (release === null) return false;
    if (this.current !== old || this.#tab.signedOut.aborted) {
      release();
      return false;
    }
    const next = await getNext();
    if (next === null) {
      release();
      return true;
    }
    // A message can be late. So the old login stays locked for as long as this tab is open.
    this.publish(next);
    return true;
  }

  #take(next: Login): void {
    const old = this.current;
    if (old !== null && next.version <= old.version) return;
    if (old !== null && next.user !== old.user) return this.#tab.onOtherUser();
    this.current = next;
    this.#outdated.abort();
    this.#outdated = new AbortController();
    if (old === null) void this.#showPresence();
  }

  async #showPresence(): Promise<void> {
    const { name, signedOut } = this.#tab;
    const release = await acquire(name, { mode: 'shared', signal: signedOut });
    if (release !== null) signedOut.addEventListener('abort', release);
  }

  #send(message: Login | typeof question): void {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a channel has no target
    if (!this.#tab.signedOut.aborted) this.#channel.postMessage(message);
  }

  #untilOutdated(deadlineMs: number): AbortSignal {
    return AbortSignal.any([this.#outdated.signal, AbortSignal.timeout(deadlineMs)]);
  }
}

/** Returns a function that releases the lock, or null if it wasn't granted. */
function acquire(name: string, options: LockOptions): Promise<(() => void) | null> {
  return new Promise((resolve) => {
    const hold = (lock: Lock | null) =>
      lock === null ? resolve(null) : new Promise<void>((release) => resolve(() => release()));
    navigator.locks.request(name, options, hold).catch(() => resolve(null));
  });
}
