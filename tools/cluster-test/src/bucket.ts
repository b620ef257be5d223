/**
 * An S3 bucket with a folder for each namespace. rclone has no access policies, so each key has a
 * server of its own, which sees only one folder.
 */
import { apply, createNamespace, kubectl, podTimeout } from './cluster.ts';
import { runDocumented } from './install.ts';
import { images } from './settings.ts';

export type BucketKey = {
  /** Also the name of its Service. */
  readonly id: string;
  readonly folder: string;
  readonly isReadOnly?: boolean;
};

const namespace = 'bucket';
const firstPort = 9_000;

export async function createBucket(keys: readonly BucketKey[]): Promise<void> {
  await createNamespace(namespace);
  const containers = keys.map(({ id, folder, isReadOnly = false }, index) => ({
    name: id,
    image: images.rclone,
    args: [
      ...`serve s3 /data --addr=:${firstPort + index} --auth-key=${id},${id}-secret --etag-hash=`.split(
        ' ',
      ),
      // Other processes change its files too.
      '--dir-cache-time=1s',
      ...(isReadOnly ? ['--read-only'] : []),
    ],
    ports: [{ name: id, containerPort: firstPort + index }],
    resources: { requests: { cpu: '100m' } },
    volumeMounts: [{ name: 'data', subPath: folder, mountPath: `/data/backups/${folder}` }],
  }));
  const shell = {
    name: 'shell',
    image: images.busybox,
    command: ['sh', '-c', 'trap exit TERM; sleep 86400 & wait'],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const labels = { app: 'bucket' };
  await apply(
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace, name: 'bucket', labels },
      spec: { containers: [...containers, shell], volumes: [{ name: 'data', emptyDir: {} }] },
    },
    ...keys.map(({ id }) => ({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { namespace, name: id },
      spec: { selector: labels, ports: [{ port: 80, targetPort: id }] },
    })),
  );
  await kubectl('-n', namespace, 'wait', 'pod/bucket', '--for=condition=Ready', podTimeout);
}

export function getEndpoint({ id }: BucketKey): string {
  return `http://${id}.${namespace}.svc`;
}

/** Runs the guide's command that gives the store of a team's entry its key. */
export async function saveKey(target: string, { id }: BucketKey): Promise<void> {
  const replace = { '-n shop': `-n ${target}`, YOUR_KEY_ID: id, YOUR_SECRET_KEY: `${id}-secret` };
  await runDocumented('docs/databases/backups.md', 'create secret', { replace });
}

/** Runs the example of a document that creates a store with this key. */
export async function createStore(document: string, target: string, key: BucketKey) {
  const { id } = key;
  const replace = {
    'namespace=shop-prod': `namespace=${target}`,
    'namespace=shop\n': `namespace=${target}\n`,
    'https://s3.example.com': getEndpoint(key),
    YOUR_KEY_ID: id,
    YOUR_SECRET_KEY: `${id}-secret`,
  };
  await runDocumented(document, 'kind: ObjectStore', { replace });
}

/** Runs a shell script for each matching file in the key's folder. `$0` is its path. */
export async function changeFiles(
  { folder }: BucketKey,
  pattern: string,
  script: string,
): Promise<void> {
  const find = [
    'find',
    `/data/${folder}`,
    '-path',
    pattern,
    '-exec',
    'sh',
    '-c',
    script,
    '{}',
    ';',
  ];
  await kubectl('-n', namespace, 'exec', 'bucket', '--container=shell', '--', ...find);
}

/** Connections are refused. Without any response, each upload would take three minutes to fail. */
export async function setReachable({ id }: BucketKey, isReachable: boolean): Promise<void> {
  const spec = { ports: [{ port: 80, targetPort: isReachable ? id : 1 }] };
  await kubectl('-n', namespace, 'patch', `service/${id}`, `--patch=${JSON.stringify({ spec })}`);
}
