/** The scenes for previews. */
import type { Schemas } from '@windlass/api-client';
import type { TeamRole } from '@windlass/team-model';
import { ago, deployments } from './deployments.ts';
import { list, me, type Responses } from './responses.ts';
import type { Scene } from './scene.ts';

type Preview = Schemas['Preview'];

function free(number: number, pool = 'shop-preview'): Preview {
  return {
    pool,
    namespace: `${pool}-${number}`,
    state: 'free',
    id: null,
    name: null,
    host: null,
    url: null,
    createdBy: null,
    createdAt: null,
    expiresAt: null,
    leftovers: [],
  };
}

function open(number: number, name: string, ageMinutes: number): Preview {
  const host = `${name}.shop-preview.example.net`;
  return {
    ...free(number),
    state: 'open',
    id: String(number),
    name,
    host,
    url: `https://${host}`,
    createdBy: 'github:repo:acme/shop:pull_request',
    createdAt: ago(ageMinutes),
    expiresAt: ago(ageMinutes - 72 * 60),
  };
}

const pods = [1, 2, 3, 4, 5, 6].map((number) => `Pod orders-${number}`);
const used: readonly Preview[] = [
  open(1, 'pr-481', 14),
  { ...open(2, 'checkout-with-the-new-payment-provider-2', 4_280), createdBy: 'ada' },
  { ...open(3, 'pr-484', 1), url: null },
  { ...open(4, 'pr-470', 900), state: 'closing', leftovers: ['Database orders', ...pods] },
  { ...free(5), state: 'occupied', leftovers: ['Deployment debug', 'Service debug'] },
];

function toResponses(role: TeamRole, items: readonly Preview[]): Responses {
  const namespaces = items.map(({ namespace: name, pool }) => ({
    name,
    team: 'shop',
    role,
    hosts: [],
    pool,
  }));
  return { '/me': { ...me, role: 'user', namespaces }, '/previews': { items } };
}

const path = '/previews';
const responses = toResponses('deployer', [...used, free(6), free(7), free(1, 'wiki-preview')]);
const namespace = 'shop-preview-1';
const inPreview = deployments.slice(0, 2).map((each) => ({ ...each, namespace, databases: [] }));

export const previewScenes: Record<string, Scene> = {
  previews: { path, responses },
  'previews-empty': { path, responses: toResponses('deployer', []) },
  'previews-full-reader': { path, responses: toResponses('reader', used) },
  'previews-close': { path, responses, steps: ['Close pr-481', ['Type pr-481', 'pr-481']] },
  'previews-deployments': {
    path: `/deployments?namespace=${namespace}`,
    responses: { ...responses, '/deployments': list(inPreview) },
    shows: 'Preview pr-481',
  },
};
