/**
 * What the clients of Kinesis and DynamoDB have in common. Must not import the AWS SDK: a program
 * that only uses the lease table shouldn't load the Kinesis client.
 */
export {
  rereadFiles,
  withFreshCredentials,
} from './fresh-credentials.ts';
export { unusedMiddleware } from './needless-middleware.ts';
