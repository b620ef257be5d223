/**
 * Handles AWS credentials that are rotated while a process runs. The SDK caches the credentials of
 * a file forever, so its calls would be rejected after a rotation.
 */

/** Client configuration that reads the credentials file each time the provider refreshes. */
export const rereadFiles: object = { ignoreCache: true };

/** The SDK's provider, which caches credentials unless `forceRefresh` is set. */
export type CredentialsProvider = (options?: {
  readonly forceRefresh?: boolean;
}) => Promise<unknown>;

/** Errors about the credentials themselves, not about their permissions. */
const outdatedNames: ReadonlySet<string> = new Set([
  'ExpiredToken',
  'ExpiredTokenException',
  'InvalidClientTokenId',
  'InvalidSignatureException',
  'UnrecognizedClientException',
]);

/** Minimum time between refreshes, so that permanently rejected calls don't cause one each. */
const rereadMs = 10_000;

/** Makes a call. If its credentials are outdated, refreshes them and retries once. */
export type WithFreshCredentials = <Output>(call: () => Promise<Output>) => Promise<Output>;

export function withFreshCredentials(provider: CredentialsProvider): WithFreshCredentials {
  let rereadAtMs = Number.NEGATIVE_INFINITY;
  let rereading: Promise<unknown> = Promise.resolve();
  return async (call) => {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof Error) || !outdatedNames.has(error.name)) throw error;
      // Calls that were rejected at the same time share one refresh.
      if (performance.now() - rereadAtMs >= rereadMs) {
        rereadAtMs = performance.now();
        rereading = provider({ forceRefresh: true });
      }
      // If the refresh fails, the retry uses the old credentials, and its error shows the problem.
      await Promise.allSettled([rereading]);
      return call();
    }
  };
}
