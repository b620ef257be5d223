/** The credentials that a caller can supply. The types match those of the AWS SDK. */
import { formatDuration, getErrorMessage, raceDeadline } from '@windlass/base';

type AwsIdentity = {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** A provider is called again from 5 minutes before this time. */
  readonly expiration?: Date;
};

/** Fixed credentials, or a provider such as those of `@aws-sdk/credential-providers`. */
export type AwsCredentials = AwsIdentity | (() => Promise<AwsIdentity>);

/** Less than the timeout of a call to Kinesis, so that the error names the provider. */
const providerDeadlineMs = 8_000;

/**
 * Gives a provider a deadline, because the SDK would make all later calls wait for one that hangs.
 * Its errors get the name CredentialsProviderError, so that they aren't blamed on the service.
 */
export function guardCredentials(credentials: AwsCredentials): AwsCredentials {
  if (typeof credentials !== 'function') return credentials;
  // The SDK passes its client's region and connections to the provider.
  return async (...properties) => {
    try {
      return await raceDeadline(credentials(...properties), providerDeadlineMs, () => {
        throw new Error(`no credentials after ${formatDuration(providerDeadlineMs)}`);
      });
    } catch (cause) {
      const error = new Error(getErrorMessage(cause), { cause });
      throw Object.assign(error, { name: 'CredentialsProviderError' });
    }
  };
}
