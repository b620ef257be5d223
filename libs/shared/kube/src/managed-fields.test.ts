import type { KubeObject, ManagedFieldsEntry } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { listOutsideChanges, ownsField } from './managed-fields.ts';

/** In the format of an API server. */
const ours: ManagedFieldsEntry = {
  manager: 'windlass',
  operation: 'Update',
  time: '2031-01-01T00:00:00Z',
  fieldsV1: { 'f:metadata': { 'f:annotations': { '.': {}, 'f:windlass.dev/revision': {} } } },
};
const edited: ManagedFieldsEntry = {
  manager: 'kubectl-edit',
  operation: 'Update',
  time: '2031-01-01T00:01:00Z',
  fieldsV1: {
    'f:spec': {
      'f:template': { 'f:spec': { 'f:containers': { 'k:{"name":"web"}': { 'f:image': {} } } } },
    },
  },
};
const scaled: ManagedFieldsEntry = {
  manager: 'kubectl',
  operation: 'Update',
  subresource: 'scale',
  time: '2031-01-01T00:02:00Z',
  fieldsV1: { 'f:spec': { 'f:replicas': {} } },
};
const controller: ManagedFieldsEntry = {
  manager: 'kube-controller-manager',
  operation: 'Update',
  fieldsV1: {
    'f:metadata': { 'f:annotations': { 'f:deployment.kubernetes.io/revision': {} } },
  },
};
const status: ManagedFieldsEntry = {
  manager: 'kube-controller-manager',
  subresource: 'status',
  fieldsV1: { 'f:status': { 'f:replicas': {} } },
};

const object: KubeObject = {
  metadata: { name: 'web', managedFields: [ours, edited, scaled, controller, status] },
};

describe('outside changes', () => {
  it('are listed by manager, time and field, without the fields of controllers', () => {
    expect(listOutsideChanges(object, 'windlass')).toEqual([
      { manager: 'kubectl', at: '2031-01-01T00:02:00Z', fields: ['spec.replicas'] },
      {
        manager: 'kubectl-edit',
        at: '2031-01-01T00:01:00Z',
        fields: ['spec.template.spec.containers[name=web].image'],
      },
    ]);
  });
});

describe('ownsField', () => {
  it('is true for the manager that set it last', () => {
    const path = ['metadata', 'annotations', 'windlass.dev/revision'];
    expect(ownsField(object, 'windlass', path)).toBe(true);
    expect(ownsField(object, 'kubectl-edit', path)).toBe(false);
    expect(ownsField({ metadata: {} }, 'windlass', path)).toBe(false);
  });
});
