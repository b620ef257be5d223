/** The settings of the stream scripts. `make` and the stack set them as environment variables. */
import {
  defineSettings,
  type InferSettings,
  kubeSettings,
  natsSettings,
  setting,
} from '@windlass/config';

/** Kubernetes names, which are used in paths. */
const objectName = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

export const streamsSettings = defineSettings(
  'streams',
  'The stream, the tables and the lease consumers of the local stack.',
  {
    ...natsSettings,
    ...kubeSettings,
    streamName: setting.string({
      env: 'STREAM_NAME',
      default: 'test-stream',
      description: 'The Kinesis stream.',
    }),
    applicationName: setting.string({
      env: 'APPLICATION_NAME',
      default: 'kds-consumer',
      description: 'Name of the lease table; the metadata table is <application>-metadata.',
    }),
    namespace: setting.string({
      env: 'STREAMS_NAMESPACE',
      default: 'kds-test',
      pattern: objectName,
      form: 'a Kubernetes name',
      description: 'Namespace of the StatefulSet.',
    }),
    statefulSetName: setting.string({
      env: 'STATEFULSET_NAME',
      default: 'kds-consumer',
      pattern: objectName,
      form: 'a Kubernetes name',
      description: 'The StatefulSet of the consumers.',
    }),
    initialShards: setting.integer({
      env: 'INITIAL_SHARDS',
      default: 30,
      min: 1,
      max: 1_000,
      description: 'Number of shards of a new stream.',
    }),
    initialReplicas: setting.integer({
      env: 'INITIAL_REPLICAS',
      default: 3,
      min: 1,
      max: 20,
      description: 'Number of replicas of a new StatefulSet.',
    }),
    count: setting.integer({
      env: 'N',
      optional: true,
      min: 1,
      max: 1_000,
      description: 'For test-shards and test-workers: the new number.',
    }),
    format: setting.oneOf({
      env: 'FORMAT',
      values: ['table', 'json'],
      default: 'table',
      description: 'For metadata: print a table, or a JSON list of the rows.',
    }),
    settleMs: setting.durationMs({
      env: 'SETTLE_MS',
      default: 300_000,
      min: 1_000,
      max: 3_600_000,
      description: 'How long the scenarios wait until the fleet has adapted.',
    }),
    isStandIn: setting.boolean({
      env: 'KINESIS_IS_STAND_IN',
      default: false,
      description: 'The stream is for tests only: test-workers may change its shards.',
    }),
    location: setting.string({
      env: 'PLACE',
      default: 'this machine',
      description: 'Where the stream is; monitor shows it.',
    }),
    consumersFile: setting.string({
      env: 'CONSUMERS_FILE',
      optional: true,
      description: 'File with the list of the consumer processes. Unset: they run in their pods.',
    }),
    replicasFile: setting.string({
      env: 'REPLICAS_FILE',
      optional: true,
      description: 'File with the number of consumers. Unset: their StatefulSet has it.',
    }),
  },
);

export type StreamsSettings = InferSettings<typeof streamsSettings>;
