/** The scenes to capture: each page, tab and dialog. */

import { changeScenes } from './changes.ts';
import { databaseScenes } from './database-scenes.ts';
import { checkout as degraded, deployments, pods, riskyRollback, rollback } from './deployments.ts';
import { graphScenes } from './graphs.ts';
import { globalCluster, largeStreams, leaderless, sharedLock } from './locks-and-streams.ts';
import { logScenes } from './logs.ts';
import { calmOverview, groupedOverview } from './overview.ts';
import { previewScenes } from './previews.ts';
import {
  empty,
  healthy,
  large,
  list,
  long,
  longName,
  noUser,
  paused,
  problem,
  responder,
} from './responses.ts';

import type { Scene } from './scene.ts';

function createScenes(page: string, path: string): Record<string, Scene> {
  return {
    [page]: { path },
    [`${page}-empty`]: { path, responses: empty },
    [`${page}-large`]: { path, responses: large },
    [`${page}-long`]: { path, responses: long },
    [`${page}-loading`]: { path, outage: 'hangs' },
    [`${page}-failed`]: { path, outage: 'fails' },
    [`${page}-old`]: { path, outage: 'late' },
  };
}

const checkout = '/deployments/checkout';
const accepts = 'would accept this';
const rollBack = { path: checkout, steps: ['More actions', 'Roll back', 'Roll back'] };

const deploymentScenes: Record<string, Scene> = {
  'deployments-more': {
    path: '/deployments',
    responses: { '/deployments': list(deployments.slice(0, 3), 'next') },
  },
  deployment: { path: checkout },
  'deployment-unfolded': { path: checkout, steps: ['1 more detail'], shows: 'outside of Windlass' },
  'deployment-responder': {
    path: checkout,
    responses: responder,
    steps: ['More actions'],
    shows: 'needs owner',
  },
  'deployment-healthy': { path: checkout, responses: healthy },
  'deployment-long': { path: `/deployments/${longName}`, responses: long },
  'deployment-missing': { path: checkout, responses: { '/why/checkout': list([]) } },
  'deployment-logs': { path: `${checkout}?tab=logs&previous=true` },
  'deployment-events': { path: `${checkout}?tab=events` },
  'deployment-pods': { path: `${checkout}?pods=true` },
  'deployment-large': {
    path: checkout,
    responses: {
      [checkout]: { ...degraded, replicas: 300 },
      [`${checkout}/pods`]: list(
        pods.flatMap((pod) =>
          Array.from({ length: 75 }, (_, index) => ({ ...pod, name: `${pod.name}${index}` })),
        ),
      ),
    },
  },
  'deployment-environment': { path: `${checkout}?tab=environment` },
  'deployment-jobs': { path: `${checkout}?tab=jobs` },
  'deployment-yaml': { path: `${checkout}?tab=yaml` },
  'deployment-menu': { path: checkout, steps: ['More actions'], shows: 'Run a command' },
  'deployment-compare': { path: checkout, steps: ['Compare revision 41'] },
  'deployment-rollback': {
    path: checkout,
    responses: { [`${checkout}/rollback`]: riskyRollback },
    steps: ['Roll back to revision 38'],
    shows: accepts,
  },
  'deployment-restart': { path: checkout, steps: ['Restart'], shows: accepts },
  'deployment-scale': { path: checkout, steps: ['Scale', ['Replicas', '5']], shows: accepts },
  'deployment-pause': { path: checkout, steps: ['More actions', 'Pause'], shows: accepts },
  'deployment-resume': {
    path: checkout,
    responses: paused,
    steps: ['More actions', 'Resume'],
    shows: accepts,
  },
  'deployment-rejected': {
    path: checkout,
    responses: {
      [`${checkout}/scale`]: {
        ...rollback,
        valid: false,
        changes: [{ field: 'replicas', before: '3', after: '90' }],
        problems: [{ field: 'replicas', message: 'must be at most 50' }],
      },
    },
    steps: ['Scale', ['Replicas', '90']],
    shows: 'would be rejected',
  },
  'deployment-outdated': {
    ...rollBack,
    responses: { [`POST ${checkout}/rollback`]: problem(412, 'precondition-failed', '') },
    shows: 'in the meantime',
  },
};

export const scenes: Readonly<Record<string, Scene>> = {
  ...createScenes('overview', '/'),
  ...createScenes('deployments', '/deployments'),
  ...deploymentScenes,
  ...databaseScenes,
  ...graphScenes,
  ...logScenes,
  ...previewScenes,
  'dead-letters': { path: '/dead-letters' },
  'dead-letters-empty': { path: '/dead-letters', responses: empty },
  'dead-letters-replay': { path: '/dead-letters', steps: ['Replay cart'] },
  'dead-letters-replay-all': { path: '/dead-letters', steps: ['Replay 2 of the 4 shown'] },
  'dead-letters-drop': { path: '/dead-letters', steps: ['Drop unknown'] },
  locks: { path: '/locks' },
  'locks-global': { path: '/locks?scope=GLOBAL', responses: { '/locks/cluster': globalCluster } },
  'locks-release': {
    path: '/locks',
    steps: ['Force release shop/nightly-report', ['Reason', 'It hangs']],
  },
  'locks-release-shared': {
    path: '/locks',
    responses: { '/locks': list([sharedLock]) },
    steps: ['Force release prices'],
  },
  'locks-no-leader': { path: '/locks', responses: { '/locks/cluster': leaderless } },
  'locks-old': { path: '/locks', outage: 'late' },
  'locks-member': { path: '/locks', responses: responder },
  'locks-not-connected': { path: '/locks', responses: empty },
  streams: { path: '/streams', shows: '20 min' },
  'streams-large': { path: '/streams', responses: { '/streams': largeStreams }, shows: '40 min' },
  'streams-old': { path: '/streams', outage: 'late' },
  'streams-not-connected': {
    path: '/streams',
    responses: { ...empty, '/streams': { ...largeStreams, applications: [] } },
  },
  audit: { path: '/audit' },
  'overview-grouped': { path: '/', responses: { '/overview': groupedOverview } },
  'overview-calm': { path: '/', responses: { '/overview': calmOverview } },
  search: { path: '/', steps: ['Search', ['Search', 'ch']], shows: 'results' },
  account: { path: '/', steps: ['ada, account'], shows: 'ada (admin)' },
  'account-responder': {
    path: '/secrets',
    responses: responder,
    steps: ['ada, account'],
    shows: 'responder in shop',
  },
  'access-denied': { path: '/streams', responses: responder },
  regions: { path: '/', steps: ['us-east'], shows: 'us-west' },
  ...changeScenes,
  'not-found': { path: '/nowhere' },
  'sign-in': { path: '/', signIn: 'name', steps: ['Sign in'], shows: 'Use 1 to 254' },
  'sign-in-rejected': { path: '/', responses: { '/me': noUser }, shows: 'Access denied' },
  'session-expired': {
    path: '/',
    responses: { '/overview': noUser },
    shows: 'session has expired',
  },
};
