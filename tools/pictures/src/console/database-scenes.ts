/** The scenes of databases. */
import * as db from './databases.ts';
import { ago } from './deployments.ts';
import { defaultResponses, halted, list, missing, type Responses } from './responses.ts';
import type { Scene } from './scene.ts';

const path = '/databases/orders';
const more = 'More actions';
const passed = 'would accept';
const restore = 'Restore to a point in time';
const noArchive = {
  archive: null,
  isArchiving: false,
  earliestRestoreAt: null,
  latestRestoreAt: null,
};

const withBackups = (fields: object, responses: Responses = {}): Scene => ({
  path: `${path}?tab=backups`,
  responses: { [`${path}/backups`]: { ...db.backups, ...fields }, ...responses },
});
const off = withBackups(
  { ...noArchive, items: [], releases: [] },
  { [path]: { ...db.orders, spec: { ...db.orders.spec, backupSchedule: null } } },
);
const withUsage = (usage: typeof db.orders.usage): Scene => ({
  path,
  responses: { [path]: { ...db.orders, usage } },
});
const member = {
  '/me': Object.assign({}, defaultResponses['/me'], {
    namespaces: [{ name: 'shop', team: 'shop' }],
  }),
};
const create = {
  path: '/databases',
  responses: member,
  steps: ['New database', ['Name', 'stock']],
} as const;
const reject = (field: string, message: string) => ({
  ...db.dryRun,
  valid: false,
  operations: [],
  problems: [{ field, message }],
});
const env = [{ name: 'URL', database: { name: 'orders', key: 'url' } }];

export const databaseScenes: Record<string, Scene> = {
  databases: { path: '/databases', responses: member },
  'databases-empty': { path: '/databases', responses: { ...member, '/databases': list([]) } },
  database: { path },
  'database-usage-high': withUsage(db.createUsage(10.5, true)),
  'database-usage-exhausted': withUsage({
    ...db.createUsage(12.5),
    activity: null,
    connectionsExhausted: true,
  }),
  'database-usage-unknown': withUsage(
    db.createUnknownUsage('The instance orders-0 does not respond to the worker on port 9187'),
  ),
  'database-credentials': { path, steps: ['Show credentials'], shows: 'only-an-example' },
  'database-backups': withBackups({}),
  'database-backups-many': withBackups(db.createBackups(100, 3, [20, 21, 70])),
  'database-backups-stalled': withBackups({ isArchiving: false, latestRestoreAt: ago(20) }),
  'database-backups-kubedb': withBackups(noArchive),
  'database-backups-off': off,
  'database-schedule': { ...off, steps: ['Turn on backups'] },
  'database-pods': { path: `${path}?tab=pods` },
  'database-logs': { path: `${path}?tab=logs` },
  'database-events': { path: `${path}?tab=events` },
  'database-create': { ...create, shows: passed },
  'database-create-yaml': { ...create, steps: [...create.steps, 'YAML'], shows: passed },
  'database-restore': { path, steps: [restore], shows: passed },
  'database-restore-rejected': {
    path,
    responses: {
      '/databases/orders-restored.shop': reject(
        'restore.time',
        `must be between ${db.backups.earliestRestoreAt} and ${db.backups.latestRestoreAt}. To get all archived data, omit it`,
      ),
    },
    steps: [restore, ['Time (UTC)', '2026-01-01 00:00']],
    shows: 'must be between',
  },
  'database-delete': {
    path,
    responses: {
      [path]: { ...db.orders, deletionProtection: false },
      '/deployments/requests': list([{ identifier: 'checkout', type: 'CREATE', spec: { env } }]),
    },
    steps: [more, 'Delete'],
    shows: 'Used by',
  },
  'database-delete-protected': { path, steps: [more, 'Delete'] },
  'database-restart': { path, steps: ['Restart'] },
  'database-scale': { path, steps: ['Scale'] },
  'database-resize': { path, steps: [more, 'Resize', ['Memory', '8Gi']] },
  'database-grow': { path, steps: [more, 'Grow storage', ['Storage', '40Gi']] },
  'database-invalid': {
    path,
    steps: [more, 'Grow storage', ['Storage', '10Gi']],
    shows: 'must be at least',
  },
  'database-backup': { ...withBackups({}, { '/why/orders': list([]) }), steps: ['Back up now'] },
  'database-halt': { path, steps: [more, 'Halt'] },
  'database-resume': { path, responses: halted, steps: ['Resume'] },
  'database-recreate': { path, responses: missing, steps: ['Recreate'] },
  'database-retry': { path, steps: ['Retry the backup'] },
  'database-cancel': { path, steps: ['Cancel the restart'] },
};
