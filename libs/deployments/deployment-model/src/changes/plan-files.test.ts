import type { Deployment } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { readPod } from '../pod/index.ts';
import { checkSpec, toDeployment } from '../spec/index.ts';
import type { ClusterState } from './objects.ts';
import { toMergedDeployment } from './plan-dependents.ts';
import { planPut } from './plan-put.ts';
import { filesRow } from './pod-rows.ts';
import { type Change, identity, live, plan, spec } from './testing/plan.ts';

const toSpec = (content: string) => ({
  ...spec,
  files: [
    { path: '/etc/a', content },
    { path: '/etc/b', content: '' },
  ],
});
const owner = { metadata: { ownerReferences: [{ kind: 'Deployment', uid: 'u-1' }] } };

function toObjects(content: string) {
  const deployment: Deployment = live(toDeployment(toSpec(content), identity));
  const [configMap = {}] = filesRow.render(toSpec(content), identity, deployment);
  return { deployment, template: deployment.spec?.template, configMap: live(configMap, owner) };
}
const [old, now] = [toObjects('old'), toObjects('now')];

function planned(change: Change, state: Partial<ClusterState> = {}) {
  const { deployment = now.deployment } = state;
  const result = plan(
    {
      spec: { ...toSpec('now'), ...change.patch },
      applied: { revision: 1, spec: toSpec('now') },
      ...change,
    },
    { deployment, dependents: { ConfigMap: [old.configMap, now.configMap] }, ...state },
  );
  if (result.kind !== 'calls') throw new Error(result.message);
  return {
    calls: result.calls.map(({ verb, kind }) => `${verb} ${kind}`),
    template: toMergedDeployment(deployment, result.calls).spec?.template,
  };
}

describe('files', () => {
  it('have at most 64 KiB, counted in bytes', () => {
    expect(checkSpec(toSpec('ä'.repeat(32_768)))).toEqual([]);
    expect(checkSpec(toSpec('ä'.repeat(32_769)))).toMatchObject([
      { field: 'files', limit: 65_536 },
    ]);
  });

  it('replace the pods if they change, after their ConfigMap exists', () => {
    expect(planned({ patch: toSpec('new') })).toEqual({
      calls: ['create ConfigMap', 'patch Deployment'],
      template: toObjects('new').template,
    });
  });

  it.each([
    ['in another order', { patch: { files: toSpec('now').files.toReversed() } }],
    ['after a takeover', { patch: toSpec('now'), identity: { ...identity, requestId: 'r-2' } }],
  ])('keep the pods if they are equal: %s', (_how, change) => {
    expect(planned(change)).toEqual({ calls: ['patch Deployment'], template: now.template });
  });

  it('are removed with their volume', () => {
    const { template } = planned({ patch: { files: null }, spec });
    expect(template).toEqual(toDeployment(spec, identity).spec.template);
  });

  it('survive `kubectl rollout undo` until a change sets them, which an equal PUT does', () => {
    const undone = { deployment: old.deployment };
    expect(planned({ patch: { replicas: 3 } }, undone).template).toEqual(old.template);
    expect(planned({ patch: toSpec('now') }, undone).template).toEqual(now.template);
    const last = toSpec('now');
    const put = ({ template = {} }: typeof now) => {
      const [running = {}, beforeEdits = {}] = [template, now.template ?? {}].map((each) =>
        readPod(each, 'web'),
      );
      const seen = {
        isMissing: false,
        container: 'web',
        labels: {},
        outsideFields: [],
        running,
        beforeEdits,
      };
      return planPut(last, { last, hasFailed: false, applied: last, open: [], seen });
    };
    expect(put(now)).toBeNull();
    expect(put(old)).not.toBeNull();
  });

  it('lose their ConfigMap only when no template names it', () => {
    const scale = (...used: (typeof now)[]) => {
      const usedFiles = used.map(({ configMap }) => configMap.metadata.name ?? '');
      return planned({ patch: { replicas: 3 } }, { usedFiles }).calls;
    };
    expect(scale(now, old)).toEqual(['patch Deployment']);
    expect(scale(now)).toEqual(['patch Deployment', 'delete ConfigMap']);
  });

  it('of a deleted deployment are not touched by the next one with its name', () => {
    const change = { patch: null, spec: toSpec('new'), applied: null, uid: null };
    const state = { deployment: null, dependents: { ConfigMap: [old.configMap] }, usedFiles: [] };
    expect(
      planned({ ...change, identity: { ...identity, requestId: 'r-2' } }, state).calls,
    ).toEqual(['create ConfigMap', 'create Deployment', 'own ConfigMap']);
  });
});

it('creates a missing service account, and never changes or deletes one', () => {
  const before = { ...spec, serviceAccountName: 'shop', createServiceAccount: true };
  const metadata = { name: 'shop', namespace: 'default' };
  expect(plan({ patch: before })).toHaveProperty('calls.0.object.metadata', metadata);
  const state = { dependents: { ServiceAccount: [live({ metadata })] } };
  for (const desired of [before, spec]) {
    const change = { patch: null, spec: desired, applied: { revision: 1, spec: before } };
    expect(plan(change, state)).toMatchObject({ calls: [{ kind: 'Deployment' }] });
  }
});
