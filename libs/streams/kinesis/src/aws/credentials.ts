/** The credentials that a caller can supply. The types match those of the AWS SDK. */
import { required } from '@windlass/base';
import { type AwsIdentity, CredentialCache, type ProviderProperties } from './credential-cache.ts';

type Provider = () => Promise<AwsIdentity>;

/** Fixed credentials, or a provider such as those of `@aws-sdk/credential-providers`. */
export type AwsCredentials = AwsIdentity | Provider;

export type CredentialOptions = {
  /** Default: found by the SDK (environment, files, web identity, container, instance). */
  readonly credentials?: AwsCredentials;
  /** The provider has failed, but requests continue with the old credentials. Must not throw. */
  readonly onRenewalFailure?: (reason: string) => void;
};

type ClientConfig = { readonly credentialDefaultProvider?: (init: object) => Provider };

/**
 * Returns the option `credentials` for a client of the SDK.
 *
 * @param getConfig returns the configuration of that client, which has the default provider chain
 */
export function cacheCredentials(
  { credentials, onRenewalFailure = () => undefined }: CredentialOptions,
  getConfig: () => ClientConfig,
): AwsCredentials {
  if (typeof credentials === 'object') return credentials;
  const cache = new CredentialCache(credentials ?? toDefaultProvider(getConfig), onRenewalFailure);
  // With `memoized`, the SDK doesn't put its own cache in front.
  return Object.assign((properties?: ProviderProperties) => cache.get(properties), {
    memoized: true,
  });
}

/** Creates a new chain for each call. A used one hides failures, and never retries a call that hangs. */
function toDefaultProvider(getConfig: () => ClientConfig): Provider {
  return (...properties) => {
    const config = getConfig();
    const createChain = required(config.credentialDefaultProvider, 'the default provider chain');
    return createChain({ ...config, parentClientConfig: config })(...properties);
  };
}
