/**
 * What the clients of Kinesis and DynamoDB have in common. Must not import either one: a program
 * that only uses the lease table shouldn't load the Kinesis client.
 */
export { BoundedHandler } from './bounded-handler.ts';
export { type AwsCredentials, type CredentialOptions, cacheCredentials } from './credentials.ts';
export { rereadFiles, withFreshCredentials } from './fresh-credentials.ts';

/**
 * Middleware that isn't needed: X-Ray's header for Lambda, unused log lines (which copy each row of
 * a scan), and the user agent.
 */
export const unusedMiddleware = [
  'recursionDetectionMiddleware',
  'loggerMiddleware',
  'getUserAgentMiddleware',
] as const;
