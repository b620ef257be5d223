import { describe, expect, it } from 'vitest';
import { toService } from '../spec/index.ts';
import { identity, live, plan, spec } from './testing/plan.ts';

describe('the Service', () => {
  const withService = { ...spec, service: { ports: [{ port: 80 }] } };
  const owner = { metadata: { ownerReferences: [{ kind: 'Deployment', uid: 'u-1' }] } };
  const service = live(toService(withService, identity), owner);

  it('is removed last', () => {
    const change = { patch: { service: null }, applied: { revision: 1, spec: withService } };
    const planned = plan({ ...change, spec }, { service });
    expect(planned).toMatchObject({
      calls: [
        { kind: 'Deployment', verb: 'patch' },
        { kind: 'Service', verb: 'delete', uid: 'u-1', resourceVersion: '7' },
      ],
    });
  });

  it('is set back to its default type if the change contains it', () => {
    const exposed = live(service, { spec: { type: 'NodePort' } });
    const change = { spec: withService, applied: { revision: 1, spec: withService } };
    const calls = (patch: object | null) => plan({ ...change, patch }, { service: exposed });
    const closed = { calls: [{}, { kind: 'Service', patch: { spec: { type: 'ClusterIP' } } }] };
    expect(calls({ service: { type: 'ClusterIP' } })).toMatchObject(closed);
    for (const patch of [null, { image: 'b' }, { service: { ports: [{ port: 81 }] } }]) {
      expect(calls(patch)).not.toMatchObject(closed);
    }
    const opened = { ...spec, service: { ...withService.service, type: 'NodePort' as const } };
    const patch = { service: withService.service };
    const back = { operation: 'ROLLBACK', spec: withService, patch } as const;
    const applied = { revision: 1, spec: opened };
    expect(plan({ ...back, applied }, { service: exposed })).toMatchObject(closed);
  });

  it('keeps what a spec cannot have in a port, such as its nodePort, even if it replaces the list', () => {
    const kept = { port: 80, protocol: 'TCP', nodePort: 30_080, appProtocol: 'http' };
    const removed = { name: 'admin', port: 90, protocol: 'TCP', targetPort: 9, nodePort: 30_090 };
    const ports = [{ ...kept, name: 'old', targetPort: 8080 }, removed];
    const exposed = live(service, { spec: { type: 'NodePort', ports } });
    const dns = { name: 'dns', port: 80, protocol: 'UDP' } as const;
    const desired = { ...spec, service: { ports: [{ name: 'web', port: 80 }, dns] } };
    const change = { spec: desired, applied: { revision: 1, spec: withService } };
    const planned = plan({ ...change, patch: { service: desired.service } }, { service: exposed });
    const metadata = { resourceVersion: '7', annotations: { 'windlass.dev/revision': '2' } };
    const patch = { metadata, spec: { ports: [{ ...kept, name: 'web' }, dns] } };
    expect(planned).toMatchObject({ calls: [{}, { kind: 'Service' }] });
    expect(planned).toHaveProperty('calls.1.patch', patch);
    const unchanged = plan(
      { patch: { image: 'b' }, applied: change.applied, spec: withService },
      { service: exposed },
    );
    expect(unchanged).toHaveProperty('calls.1.patch', { metadata });
  });

  it.each([
    ['its number', [{ port: 81 }], { port: 80, targetPort: 80 }],
    [
      'its name and number',
      [{ name: 'web', port: 81, targetPort: 80 }],
      { port: 80, targetPort: 80 },
    ],
    [
      'its number with that of another',
      [
        { name: 'web', port: 90 },
        { name: 'other', port: 80 },
      ],
      { name: 'web', port: 80, targetPort: 80 },
    ],
  ])('keeps the nodePort of a port that changes %s', (_what, ports, before) => {
    const exposed = live(service, {
      spec: { type: 'NodePort', ports: [{ ...before, protocol: 'TCP', nodePort: 30_080 }] },
    });
    const desired = { ...spec, service: { ports } };
    const change = { spec: desired, applied: { revision: 1, spec: withService } };
    const planned = plan({ ...change, patch: { service: desired.service } }, { service: exposed });
    const [first, ...others] = ports.map((port) => ({ ...port, protocol: 'TCP' }));
    expect(planned).toHaveProperty('calls.1.patch.spec.ports', [
      { ...first, nodePort: 30_080 },
      ...others,
    ]);
  });

  it('is only created again after a deletion if the change contains it', () => {
    const change = { spec: withService, applied: { revision: 1, spec: withService } };
    const calls = (patch: object) => plan({ ...change, patch });
    expect(calls({ image: 'b' })).toMatchObject({ calls: [{ kind: 'Deployment' }] });
    expect(calls({ service: withService.service })).toMatchObject({
      calls: [{ kind: 'Deployment' }, { kind: 'Service', verb: 'create' }],
    });
  });

  it('is neither deleted nor changed if somebody else has created it', () => {
    const exposed = live(toService(withService, identity));
    expect(plan({ patch: { replicas: 3 } }, { service: exposed })).toMatchObject({
      calls: [{ kind: 'Deployment' }],
    });
    const foreign = live({ metadata: {} });
    const patch = { service: withService.service };
    expect(plan({ patch }, { service: foreign })).toMatchObject({ obstacle: 'foreign' });
    const labels = { 'app.kubernetes.io/managed-by': 'windlass' };
    const byExpose = plan({ patch }, { service: live({ metadata: { labels } }) });
    expect(byExpose).toMatchObject({ message: expect.stringContaining("Windlass didn't create") });
  });
});
