/** The search in apps/cli has the combinations, on a real control plane. These are the rules. */
import { describe, expect, it } from 'vitest';
import { type DeploymentSpec, toDeployment } from '../spec/index.ts';
import { findAutoscalerProblem } from './drift.ts';
import { listLostFields } from './lost-fields.ts';

describe('listLostFields', () => {
  const declared = {
    env: [{ name: 'A', value: '1' }],
    selector: { app: 'a' },
    limits: { cpu: '0.5' },
  };
  const owning = (fields: object) => ({
    managedFields: [{ manager: 'windlass', fieldsV1: { 'f:env': { 'k:{"name":"A"}': fields } } }],
  });

  it.each([
    ['an addition', { env: [{ name: 'B' }, ...declared.env], more: 1 }, []],
    ['another notation', { limits: { cpu: '500m' } }, []],
    [
      'a webhook',
      { env: [{ name: 'A', value: '2' }], metadata: owning({ 'f:name': {}, 'f:value': {} }) },
      [],
    ],
    [
      'an edit',
      {
        env: [
          { name: 'A', value: '2' },
          { name: 'B', value: '1' },
        ],
        metadata: owning({ 'f:name': {} }),
      },
      ['env'],
    ],
    [
      'a replacement of all items',
      {
        env: [{ name: 'B' }],
        metadata: { managedFields: [{ manager: 'windlass', fieldsV1: { 'f:env': {} } }] },
      },
      ['env'],
    ],
    ['a removal', { limits: undefined }, ['limits.cpu']],
    ['a narrower selector', { selector: { app: 'a', track: 'b' } }, ['selector']],
  ])('after %s', (_title, live, lost) => {
    expect(listLostFields(declared, { metadata: {}, ...declared, ...live })).toEqual(lost);
  });
});

describe('findAutoscalerProblem', () => {
  const identity = {
    identifier: 'web',
    namespace: 'shop',
    userId: 'a',
    userLabel: 'a',
    requestId: 'r',
    installation: 'i',
    revision: 1,
  };
  const spec: DeploymentSpec = { image: 'a', replicas: 1, autoscale: { min: 1, max: 2, cpu: 70 } };
  const noServer = 'the server could not find the requested resource (get pods.metrics.k8s.io)';

  it.each([
    ['FailedGetResourceMetric', noServer, 100, false, 1],
    ['FailedGetResourceMetric', noServer, 100, true, 0],
    ['FailedGetResourceMetric', 'no metrics returned', 30, false, 0],
    ['FailedGetResourceMetric', 'missing request for cpu', 100, true, 1],
    ['AmbiguousSelector', 'several autoscalers', 0, true, 1],
    ['ScalingDisabled', 'zero replicas', 100, false, 0],
  ])(
    '%s (%s) after %i s, ignoring metrics: %s',
    (reason, message, seconds, ignoresMetrics, count) => {
      const conditions = [
        {
          type: 'ScalingActive',
          status: 'False',
          reason,
          message,
          lastTransitionTime: new Date(0).toISOString(),
        },
      ];
      const live = { metadata: { name: 'web' }, status: { conditions } };
      const state = {
        deployment: toDeployment(spec, identity),
        dependents: { HorizontalPodAutoscaler: [live] },
      };
      expect(
        findAutoscalerProblem(
          { identity, spec, uid: null },
          state,
          seconds * 1_000,
          ignoresMetrics,
        ),
      ).toHaveLength(count);
    },
  );
});
