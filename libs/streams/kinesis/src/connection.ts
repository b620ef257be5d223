/**
 * The SDK client, configured for cheap GetRecords calls without retries: HTTP/1.1 with keep-alive
 * (subscriptions: HTTP/2, see connection-handler.ts), a cached middleware stack per command, and no
 * unnecessary middleware. It uses awsJson1_1, the only protocol of this SDK that both Kinesis and
 * its stand-in accept.
 *
 * The SDK finds AWS_ENDPOINT_URL(_KINESIS), AWS_REGION and the credentials as usual.
 */
import { KinesisClient } from '@aws-sdk/client-kinesis';
import {
  type CredentialOptions,
  cacheCredentials,
  rereadFiles,
  unusedMiddleware,
  withFreshCredentials,
} from './aws/index.ts';
import { KinesisHandler } from './connection-handler.ts';
import { addRecordDecoding } from './reader/record-decoding.ts';

export type KinesisConnectionOptions = CredentialOptions & {
  /** Default: found by the SDK. */
  readonly region?: string;
  /** Default: AWS_ENDPOINT_URL_KINESIS, AWS_ENDPOINT_URL, or the endpoint of the region. */
  readonly endpoint?: string;
};

export type KinesisConnection = {
  /** The SDK client, for calls that this package doesn't have. It never retries. */
  readonly client: KinesisClient;
  /**
   * The clock of Kinesis in the last response, in ms since 1970. Null before the first one. Never
   * ahead: the response to a new call always has a later time.
   */
  readonly serviceMs: () => number | null;
  readonly close: () => void;
};

export function connectKinesis(options: KinesisConnectionOptions = {}): KinesisConnection {
  const { endpoint, region } = options;
  const handler = new KinesisHandler();
  const client: KinesisClient = new KinesisClient({
    ...rereadFiles,
    ...(region === undefined ? {} : { region }),
    ...(endpoint === undefined ? {} : { endpoint }),
    credentials: cacheCredentials(options, () => client.config),
    maxAttempts: 1,
    cacheMiddleware: true,
    requestHandler: handler,
  });
  for (const name of unusedMiddleware) client.middlewareStack.remove(name);
  addRecordDecoding(client);
  const fresh = withFreshCredentials(client.config.credentials);
  client.middlewareStack.add((next) => (args) => fresh(() => next(args)), { step: 'initialize' });
  return { client, serviceMs: () => handler.serviceMs, close: () => client.destroy() };
}
