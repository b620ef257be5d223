/** The settings of the stack's commands, from the environment and .env. */
import { resolve } from 'node:path';
import { defineSettings, type InferSettings, kubeSettings, setting } from '@windlass/config';
import { type StackFolder, stackName } from './state/folder.ts';
import { operatorNames, type PortName } from './state/plan.ts';

const port = (env: string, what: string) =>
  setting.integer({
    env,
    optional: true,
    min: 1,
    max: 65_535,
    description: `Port of ${what}.`,
  });

const awsEndpoint = (env: string, what: string) =>
  setting.url({
    env,
    protocols: ['http:', 'https:'],
    optional: true,
    description: `Use this endpoint for ${what}, with the credentials that the AWS SDK finds.`,
  });

/** Component names have only one digit, and more copies don't help on one machine. */
const copiesMax = 9;

const copies = (env: string, what: string) =>
  setting.integer({
    env,
    default: 1,
    min: 1,
    max: copiesMax,
    description: `Number of ${what}.`,
  });

export const stackSettings = defineSettings('stack', 'The local stack of `make run`.', {
  stack: setting.string({
    env: 'STACK',
    default: 'default',
    pattern: stackName,
    form: 'up to 31 characters of a-z, 0-9 and -, starting with a letter or digit',
    description: 'Name of the stack. Each one has its own servers, data, ports and logs.',
  }),
  only: setting.list({
    env: 'ONLY',
    optional: true,
    itemPattern: /^(?:locks|streams)$/,
    itemForm: 'locks or streams',
    description: 'Start only this system, without PostgreSQL and Kubernetes.',
  }),
  tour: setting.boolean({
    env: 'TOUR',
    default: true,
    description: 'Show the tour at the end of `make run`.',
  }),
  tourToken: setting.secret({
    env: 'TOUR_TOKEN',
    optional: true,
    description: 'Access token for the tour, with `AUTH_MODE=jwt`.',
  }),
  authMode: setting.oneOf({
    env: 'AUTH_MODE',
    values: ['header', 'jwt'],
    default: 'header',
    description: 'How the API identifies its users; see its settings.',
  }),
  app: setting.string({
    env: 'APP',
    optional: true,
    pattern: /^[a-z][a-z0-9-]*$/,
    form: 'a component such as worker or worker-2, see `make status`',
    description: 'For `make logs` and `make restart`: only this component.',
  }),
  follow: setting.boolean({
    env: 'FOLLOW',
    optional: true,
    description: 'For `make logs`: keep showing new lines. Default: on a terminal.',
  }),
  lines: setting.integer({
    env: 'LINES_MAX',
    default: 200,
    min: 0,
    max: 100_000,
    description: 'For `make logs`: number of earlier lines to show.',
  }),
  clear: setting.boolean({
    env: 'CLEAR',
    default: false,
    description: 'For `make leader`: force a new election.',
  }),
  restartOnChange: setting.boolean({
    env: 'RESTART_ON_CHANGE',
    default: false,
    description: 'Restart the app in your terminal when its code changes.',
  }),
  debugPort: port('DEBUG_PORT', 'the debugger for the app in your terminal'),
  readyDeadlineMs: setting.durationMs({
    env: 'READY_DEADLINE_MS',
    default: 180_000,
    min: 1_000,
    max: 3_600_000,
    description:
      'How long `make run` waits for the servers and apps to start, excluding compilation. A process that is starting gets at least this long.',
  }),
  singlePod: setting.boolean({
    env: 'SINGLE_POD',
    default: false,
    description: 'Run API, worker, watcher and reconciler in one process.',
  }),
  replicas: copies('REPLICAS', 'single pods. More than one implies `SINGLE_POD=1`'),
  workers: copies('WORKERS', 'workers, without the single pod'),
  watchers: copies('WATCHERS', 'watchers, without the single pod'),
  lockmgrs: setting.oneOf({
    env: 'LOCKMGRS',
    values: ['1', '3', '5'],
    optional: true,
    description: 'Size of the lock manager cluster, chosen at the first start. Default: 3.',
  }),
  regions: setting.oneOf({
    env: 'REGIONS',
    values: ['1', '2', '3'],
    optional: true,
    description:
      'Number of lock manager regions, chosen at the first start. Each additional region has one node. Default: 1.',
  }),
  operator: setting.oneOf({
    env: 'OPERATOR',
    values: operatorNames,
    optional: true,
    description:
      'Database operator, chosen at the first start. Default: kubedb, a stand-in for KubeDB.',
  }),
  apiPort: port('API_PORT', 'the API'),
  workerPort: port('WORKER_PORT', "the worker's metrics and probes"),
  watcherPort: port('WATCHER_PORT', "the watcher's metrics and probes"),
  reconcilerPort: port('RECONCILER_PORT', "the reconciler's metrics and probes"),
  operatorPort: port('OPERATOR_PORT', "the database operator's probes"),
  lockmgrPort: port('LOCKMGR_PORT', 'the first lock manager'),
  lockmgrHttpPort: port('LOCKMGR_HTTP_PORT', "the first lock manager's metrics and probes"),
  postgresPort: port('POSTGRES_PORT', 'PostgreSQL'),
  natsPort: port('NATS_PORT', 'NATS'),
  kubernetesPort: port('KUBERNETES_PORT', 'the Kubernetes API server'),
  kinesisPort: port('KINESIS_PORT', 'the stand-in for Kinesis'),
  dynamodbPort: port('DYNAMODB_PORT', 'the stand-in for DynamoDB'),
  streamsPort: port('STREAMS_PORT', 'the process that manages the lease consumers'),
  streams: setting.oneOf({
    env: 'STREAMS',
    values: ['local', 'aws', 'off'],
    default: 'local',
    description: 'Source of streams: a simulated Kinesis, AWS, or none.',
  }),
  natsSync: setting.oneOf({
    env: 'NATS_SYNC',
    values: ['always', 'interval'],
    default: 'always',
    description:
      'When the local NATS writes a message to disk: before acknowledging it, or within 10 s.',
  }),
  awsEndpointUrl: awsEndpoint('AWS_ENDPOINT_URL', 'Kinesis and DynamoDB'),
  kinesisEndpointUrl: awsEndpoint('AWS_ENDPOINT_URL_KINESIS', 'Kinesis'),
  dynamodbEndpointUrl: awsEndpoint('AWS_ENDPOINT_URL_DYNAMODB', 'DynamoDB'),
  databaseUrl: setting.url({
    env: 'DATABASE_URL',
    protocols: ['postgres:', 'postgresql:'],
    secret: true,
    optional: true,
    description: 'Use this PostgreSQL.',
  }),
  natsUrl: setting.url({
    env: 'NATS_URL',
    protocols: ['nats:', 'tls:'],
    several: true,
    optional: true,
    description: 'Use these NATS servers. They need JetStream.',
  }),
  kubeconfig: setting.string({
    env: 'KUBECONFIG',
    optional: true,
    description: 'Use this Kubernetes cluster.',
  }),
  lockmgrAddress: setting.list({
    env: 'LOCKMGR_ADDRESS',
    optional: true,
    itemPattern: /^[^\s/=]+:[0-9]{1,5}$/,
    itemForm: 'host:port',
    description: 'Use these lock managers.',
  }),
  lockmgrTlsCaFile: setting.string({
    env: 'LOCKMGR_TLS_CA_FILE',
    optional: true,
    description: 'CA certificate of your lock managers (PEM), if they use TLS.',
  }),
  kubeContext: kubeSettings.kubeContext,
});

export type StackSettings = InferSettings<typeof stackSettings>;

/**
 * Adapts the settings to this stack. If KUBECONFIG is the file of the stack's own cluster, the user
 * has no other cluster. With ONLY, the stack uses no cluster at all.
 */
export function settingsFor(folder: StackFolder, settings: StackSettings): StackSettings {
  const { kubeconfig, only, replicas, singlePod } = settings;
  const isOwn = kubeconfig !== null && resolve(kubeconfig) === folder.kubeconfig;
  return {
    ...settings,
    kubeconfig: isOwn || only !== null ? null : kubeconfig,
    singlePod: singlePod || replicas > 1,
  };
}

/** Ports to use if nothing else is set and they are free. */
export const preferredPorts: Readonly<Record<PortName, number>> = {
  app: 8000,
  api: 8000,
  worker: 8081,
  watcher: 8082,
  reconciler: 8083,
  lockmgr: 9090,
  'lockmgr-http': 8080,
  postgres: 5432,
  nats: 4222,
  kubernetes: 6443,
  operator: 8085,
  kinesis: 4568,
  dynamodb: 4569,
  streams: 8084,
};
