/**
 * Renews credentials in the background, and returns the old ones until they expire. The SDK's cache
 * makes each request of the last 5 minutes wait for the provider, and fail with it.
 */
import { formatDuration, getErrorMessage, raceDeadline, required } from '@windlass/base';

export type AwsIdentity = {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** A provider is called again from 5 minutes before this time. */
  readonly expiration?: Date;
};

/** The SDK also passes its client's region and connections. */
export type ProviderProperties = { readonly forceRefresh?: boolean };

type Provider = (properties?: ProviderProperties) => Promise<AwsIdentity>;

/** The same as in the SDK, so providers have new credentials by then. */
const renewBeforeMs = 300_000;
/** Less than the timeout of a call to Kinesis, so that the error names the provider. */
const providerDeadlineMs = 8_000;
/** Between calls of the provider. Allows up to 30 attempts before the credentials expire. */
const renewalPauseMs = 10_000;
/** Shorter, because all requests fail meanwhile. */
const expiredPauseMs = 1_000;

export class CredentialCache {
  readonly #provider: Provider;
  readonly #onRenewalFailure: (reason: string) => void;
  #identity: AwsIdentity | null = null;
  /** Of the provider's last call. Null if it succeeded. */
  #error: Error | null = null;
  #renewing: Promise<void> | null = null;
  /** When the provider's last call finished: monotonic milliseconds. */
  #finishedMs = Number.NEGATIVE_INFINITY;

  constructor(provider: Provider, onRenewalFailure: (reason: string) => void) {
    this.#provider = provider;
    this.#onRenewalFailure = onRenewalFailure;
  }

  /**
   * Only waits for the provider if there are no valid credentials, or with `forceRefresh`.
   *
   * @throws an error with the name CredentialsProviderError, so that the service isn't blamed
   */
  async get(properties: ProviderProperties = {}): Promise<AwsIdentity> {
    const leftMs = this.#leftMs();
    const pausedMs = performance.now() - this.#finishedMs;
    const isNeeded = leftMs <= 0 && pausedMs >= expiredPauseMs;
    const isFirstAttempt = leftMs + pausedMs > renewBeforeMs;
    const isDue = leftMs <= renewBeforeMs && (isFirstAttempt || pausedMs >= renewalPauseMs);
    if (isNeeded || properties.forceRefresh === true) await this.#renew(properties);
    else if (isDue) void this.#renew(properties);
    // New credentials are used even if they look expired: this machine's clock may be ahead.
    if (this.#error !== null && this.#leftMs() <= 0) throw this.#error;
    return required(this.#identity, 'the result of the credential provider');
  }

  #leftMs(): number {
    if (this.#identity === null) return 0;
    return (this.#identity.expiration?.getTime() ?? Infinity) - Date.now();
  }

  /** Concurrent callers share one call of the provider. Never rejects. */
  #renew(properties: ProviderProperties): Promise<void> {
    this.#renewing ??= raceDeadline(this.#load(properties), providerDeadlineMs, throwTimeout)
      .catch((cause: unknown) => this.#noteFailure(cause))
      .finally(() => {
        this.#renewing = null;
        this.#finishedMs = performance.now();
      });
    return this.#renewing;
  }

  /** A result after the deadline still counts, unless another call has succeeded meanwhile. */
  async #load(properties: ProviderProperties): Promise<void> {
    const before = this.#identity;
    const identity = await this.#provider(properties);
    if (!identity?.accessKeyId || !identity.secretAccessKey) {
      throw new Error('the provider returned no accessKeyId or no secretAccessKey');
    }
    if (identity.expiration && !(identity.expiration instanceof Date)) {
      throw new Error('the provider returned an expiration that is not a Date');
    }
    if (this.#identity !== before) return;
    this.#identity = identity;
    this.#error = null;
  }

  #noteFailure(cause: unknown): void {
    const message = getErrorMessage(cause);
    this.#error = Object.assign(new Error(message, { cause }), {
      name: 'CredentialsProviderError',
    });
    if (this.#leftMs() > 0) {
      const until = this.#identity?.expiration?.toISOString() ?? 'they are rejected';
      this.#onRenewalFailure(
        `cannot renew the credentials (${message}). The old ones are used until ${until}.`,
      );
    }
  }
}

function throwTimeout(): never {
  throw new Error(`no credentials after ${formatDuration(providerDeadlineMs)}`);
}
