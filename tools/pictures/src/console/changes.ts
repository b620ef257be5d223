/** The scenes of the forms for deployments, of secrets and of notifications. */
import type { Schemas } from '@windlass/api-client';
import { ago, checkout, dryRun } from './deployments.ts';
import { defaultResponses, list, problem, type Responses } from './responses.ts';
import type { Scene } from './scene.ts';

function secret(name: string, keys: string, usedBy: string[], minutes: number): Schemas['Secret'] {
  const changed = { changedAt: ago(minutes), changedBy: 'alice' };
  return {
    name,
    namespace: 'shop',
    type: 'Opaque',
    keys: keys.split(' '),
    usedBy,
    restarts: usedBy,
    ...changed,
  };
}

const spec = {
  image: 'shop/checkout:1.9.3',
  replicas: 3,
  env: [
    { name: 'LOG_LEVEL', value: 'info' },
    { name: 'API_KEY', secretKeyRef: { name: 'shop', key: 'API_KEY' } },
    { name: 'DB_URL', database: { name: 'orders', key: 'url' } },
  ],
  jobs: [{ name: 'nightly', schedule: '0 3 * * *', command: ['bin/report', '--all'] }],
};
const request = { id: 'r1', identifier: 'checkout', namespace: 'shop', revision: 42, spec };
const created = dryRun('image', null, 'shop/web:1.0');

const common: Responses = {
  '/me': {
    ...Object(defaultResponses['/me']),
    namespaces: [{ name: 'shop', team: 'shop', hosts: ['*.shop.example.com'] }],
  },
  '/secrets/shop': list([
    secret('mail', 'SMTP_PASSWORD SMTP_USER', ['mailer'], 40_000),
    secret('shop', 'API_KEY SESSION_KEY WEBHOOK_TOKEN', ['cart', 'checkout'], 95),
    secret('tls', 'tls.crt tls.key', [], 9_000),
  ]),
  '/deployments/requests': list([request]),
  // The read and the dry run have the same path.
  '/deployments/requests/r1': { ...request, ...dryRun('image', spec.image, 'shop/checkout:1.9.4') },
  '/deployments/checkout': { ...checkout, ...created },
  '/deployments/checkout/export': { spec, warnings: [] },

  'PATCH /deployments/requests/r1': request,
};

function scene(path: string, steps: Scene['steps'] = [], shows = '', responses: Responses = {}) {
  return { path, steps, responses: { ...common, ...responses }, ...(shows && { shows }) };
}

const page = '/deployments/checkout';
const accepts = 'would accept this';
const create = ['New deployment', ['Image', 'shop/web:1.0'], ['Port', '8080']] as const;
const deploy = ['Deploy image', ['Image', 'shop/checkout:1.9.4']] as const;
const ended = (waited: object) => ({
  '/deployments/requests/r1': { ...request, ...created, waited },
});

export const changeScenes: Record<string, Scene> = {
  'deployment-create': scene('/deployments', create),
  'deployment-image': scene(page, deploy, accepts),
  'deployment-variables': scene(`${page}?tab=environment`, ['Edit variables', 'Add variable'], '', {
    '/deployments/requests/r1': { ...request, ...dryRun('env.LOG_LEVEL', 'debug', 'info') },
  }),
  'deployment-edit-yaml': scene(page, ['More actions', 'Edit YAML']),
  'deployment-run': scene(page, ['More actions', 'Run a command', ['Command', 'bin/cache clear']]),
  'deployment-delete': scene(page, ['More actions', 'Delete'], accepts),
  'notification-healthy': scene(
    page,
    [...deploy, 'Deploy'],
    'is healthy',
    ended({ outcome: 'healthy' }),
  ),
  'notification-failed': scene(
    page,
    [...deploy, 'Deploy'],
    'View details',
    ended({ outcome: 'degraded', message: checkout.healthMessage }),
  ),
  secrets: scene('/secrets'),
  'secrets-empty': scene('/secrets', [], '', { '/secrets/shop': list([]) }),
  'secrets-no-team': scene('/secrets', [], '', {
    '/me': { ...Object(defaultResponses['/me']), namespaces: [] },
  }),
  'secrets-denied': scene('/secrets', [], '', {
    '/secrets/shop': problem(
      409,
      'refused-by-kubernetes',
      'The cluster rejected the request: forbidden',
    ),
  }),
  'secret-create': scene('/secrets', ['New secret', ['Name of key 1', 'API KEY']]),
  'secret-edit': scene('/secrets', [
    'Edit shop',
    ['Value of key 1', 'example'],
    'Remove WEBHOOK_TOKEN',
  ]),
  'secret-delete': scene('/secrets', ['Delete tls']),
};
