/** The connection to DynamoDB: HTTP/1.1 with keep-alive, named timeouts, and one retry policy. */
import { Agent as HttpAgent } from 'node:http';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import {
  BoundedHandler,
  type CredentialOptions,
  cacheCredentials,
  rereadFiles,
  unusedMiddleware,
  withFreshCredentials,
} from '@windlass/kinesis/aws';
import { EgressAgent } from '@windlass/proxy';
import { type Caller, type CallerOptions, newCaller } from './calls.ts';
import { attemptDeadlineMs, connectDeadlineMs, socketsMax } from './limits.ts';

export type DynamodbOptions = CallerOptions &
  CredentialOptions & {
    /** Default: found by the AWS SDK (AWS_REGION, the profile, the instance). */
    readonly region?: string;
    /** Default: AWS_ENDPOINT_URL_DYNAMODB, AWS_ENDPOINT_URL, the profile, or the region's endpoint. */
    readonly endpoint?: string;
    /** For opening a connection. */
    readonly connectDeadlineMs?: number;
    /** For one request and its response. */
    readonly attemptDeadlineMs?: number;
  };

export type Dynamodb = Caller & {
  /** Only use this client inside of `call`. */
  readonly client: DynamoDBClient;
  /** Closes the connections. Calls in flight fail. */
  readonly close: () => void;
};

export function connectDynamodb(options: DynamodbOptions = {}): Dynamodb {
  const client: DynamoDBClient = new DynamoDBClient({
    ...rereadFiles,
    ...(options.region === undefined ? {} : { region: options.region }),
    ...(options.endpoint === undefined ? {} : { endpoint: options.endpoint }),
    credentials: cacheCredentials(options, () => client.config),
    // Only this library retries. Two retry policies would multiply.
    maxAttempts: 1,
    cacheMiddleware: true,
    requestHandler: new BoundedHandler({
      connectionTimeout: options.connectDeadlineMs ?? connectDeadlineMs,
      requestTimeout: options.attemptDeadlineMs ?? attemptDeadlineMs,
      throwOnRequestTimeout: true,
      httpAgent: new HttpAgent({ keepAlive: true, maxSockets: socketsMax }),
      httpsAgent: new EgressAgent({ keepAlive: true, maxSockets: socketsMax }),
    }),
  });
  for (const name of unusedMiddleware) client.middlewareStack.remove(name);
  const fresh = withFreshCredentials(client.config.credentials);
  client.middlewareStack.add((next) => (args) => fresh(() => next(args)), { step: 'initialize' });
  return { ...newCaller(options), client, close: () => client.destroy() };
}
