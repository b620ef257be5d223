import { restrictToAccess, toDiagnosis } from '@windlass/diagnosis';
import type { Pod } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { type PodFields, toPod } from '../pod/index.ts';
import { adviseOnVolume, findDeniedMount } from './volume-access.ts';

const data = { name: 'data', mountPath: '/data', persistentVolumeClaim: { claimName: 'data' } };
const config = { name: 'config', mountPath: '/data/config', configMap: { name: 'config' } };
const denied = 'touch: /data/file: Permission denied';

function createPod(fields: Partial<PodFields> = {}): Pod {
  const all: PodFields = { image: 'shop:1', volumes: [data, config], ...fields };
  const { spec } = toPod(all, 'web');
  return { metadata: { name: 'web-1' }, spec };
}

it.each([
  denied,
  "PermissionError: [Errno 13] Permission denied: '/data/images'",
  "Error: EACCES: permission denied, mkdir '/data/a'\n    at Object.mkdirSync (node:fs:1349:26)",
  '{"level":"fatal","error":"open /data/app.db: permission denied"}',
  'mkdir: cannot create directory ‘/data/a’: Permission denied',
  'java.nio.file.AccessDeniedException: /data/nodes',
  "DATA_DIR='/data' is not writable.",
])('finds the volume in %j', (log) => {
  expect(findDeniedMount(createPod(), 'web', `starting\n${log}\n`)).toBe('/data');
});

it.each([
  'open /database/a: permission denied',
  'open /app/data/a: permission denied',
  'open ./data/a: permission denied',
  'open /data/config/a: permission denied',
  'GET https://example.com/data/a: permission denied',
  'using /data\nlisten tcp :80: bind: permission denied',
  'permission denied for table orders in /data/index.php:12',
  'chown: /data: Operation not permitted',
  'touch: /data/a: Read-only file system',
])('does not blame the volume for %j', (log) => {
  expect(findDeniedMount(createPod(), 'web', log)).toBeNull();
});

it.each<Partial<PodFields>>([
  { securityContext: { fsGroup: 0 } },
  { securityContext: { runAsUser: 0 } },
  { securityContext: { runAsUser: 1 }, containerSecurityContext: { runAsUser: 0 } },
  { volumes: [{ ...data, readOnly: true }] },
  { volumes: [{ ...data, persistentVolumeClaim: { claimName: 'data', readOnly: true } }] },
  { volumes: [{ name: 'data', mountPath: '/data', emptyDir: {} }] },
])('does not suggest fsGroup with %j', (fields) => {
  expect(findDeniedMount(createPod(fields), 'web', denied)).toBeNull();
});

it('does not suggest fsGroup if the runtime reports that the image runs as root', () => {
  const container = { name: 'web', image: '', imageID: '', ready: false, restartCount: 1 };
  const status = { containerStatuses: [{ ...container, user: { linux: { uid: 0, gid: 0 } } }] };
  expect(findDeniedMount({ ...createPod(), status }, 'web', denied)).toBeNull();
});

it('only advises those who may read the log', () => {
  const finding = { severity: 'critical', state: 'degraded', since: null, title: '' } as const;
  const found = adviseOnVolume(toDiagnosis({ kind: 'deployment', name: 'web' }, finding), '/data');
  expect(restrictToAccess(found, 'reader').causes.join()).toMatch(/at \/data .*fsGroup: 1000/);
  expect(JSON.stringify(restrictToAccess(found, null))).not.toContain('/data');
});
