import { describe, expect, it } from 'vitest';
import { type Cluster, type Parameters, Phase } from './cluster.ts';
import { nextStatusChange } from './cluster-status.ts';

const now = '2031-01-31T00:00:00Z';
const parameters = { max_connections: '200' };

function next(status: NonNullable<Cluster['status']>, startedWith: Record<string, Parameters>) {
  const cluster = { metadata: {}, spec: { postgresql: { parameters } }, status };
  const change = nextStatusChange(cluster, new Map(Object.entries(startedWith)), now);
  if (change === null) return null;
  const fields = change.operations.map((each) => [
    each.path.slice('/status/'.length),
    'value' in each ? each.value : null,
  ]);
  return { ...Object.fromEntries(fields), restarts: change.restarts };
}

describe('the cluster status from instance managers', () => {
  it('names the new primary once it is running', () => {
    const status = { targetPrimary: 'orders-2', currentPrimary: 'orders-1', timelineID: 1 };
    expect(next(status, { 'orders-1': parameters })).toBeNull();
    expect(next(status, { 'orders-2': parameters })).toMatchObject({
      currentPrimary: 'orders-2',
      timelineID: 2,
    });
    expect(next({ targetPrimary: 'orders-1' }, { 'orders-1': parameters })).toMatchObject({
      currentPrimary: 'orders-1',
      timelineID: 1,
    });
  });

  it('reports that a restart is needed, and that the primary has restarted', () => {
    const primary = { targetPrimary: 'orders-1', currentPrimary: 'orders-1' };
    const healthy = { ...primary, phase: Phase.Healthy };
    const { conditions } = next(healthy, { 'orders-1': parameters });
    expect(conditions).toMatchObject([{ type: 'ContinuousArchiving', status: 'True' }]);
    expect(next({ ...healthy, conditions }, { 'orders-1': parameters })).toBeNull();
    expect(next(healthy, { 'orders-1': { max_connections: '100' } })).toMatchObject({
      phase: Phase.ApplyingConfiguration,
      conditions: [{ type: 'Ready', status: 'False' }],
      restarts: null,
    });
    const restarting = { ...primary, phase: Phase.RestartingInPlace };
    expect(next(restarting, { 'orders-1': { max_connections: '100' } })).toMatchObject({
      phase: Phase.Healthy,
      conditions: [{ type: 'Ready', status: 'True' }],
      restarts: 'orders-1',
    });
  });
});
