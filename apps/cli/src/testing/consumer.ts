/** A lease consumer whose stream doesn't exist. */
import { ownServer, startDynamodb, startKinesis } from '@windlass/testkit';
import { standInEnv, startLeaseConsumer } from '@windlass/testkit/streams';

/** Returns a function that stops it, with its servers. */
export async function consumeMissingStream(
  application: string,
  nats: { readonly url: string; readonly prefix: string },
  folder: string,
): Promise<() => Promise<unknown>> {
  const [kinesis, dynamodb] = await Promise.all([
    ownServer(startKinesis, {}),
    ownServer(startDynamodb, {}),
  ]);
  const env = {
    ...standInEnv({
      kinesisUrl: kinesis.current().url,
      dynamodbUrl: dynamodb.current().url,
      natsUrl: nats.url,
    }),
    NATS_SUBJECT_PREFIX: nats.prefix,
    APPLICATION_NAME: application,
    STREAM_NAME: 'missing',
  };
  const consumer = await startLeaseConsumer({ worker: `${application}-0`, folder, env });
  return () => Promise.all([consumer.kill(), kinesis.drop(), dynamodb.drop()]);
}
