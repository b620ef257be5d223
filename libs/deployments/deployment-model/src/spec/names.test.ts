import { isManaged, labelNames } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { annotationNames, isOurs, ownAnnotations, ownLabels, readOwnership } from './names.ts';

describe('ownership', () => {
  const identity = {
    identifier: 'web',
    namespace: 'default',
    userId: 'ada@example.com',
    userLabel: 'sha256-0',
    requestId: '018f0000-0000-7000-8000-000000000000',
    installation: 'i-1',
    revision: 7,
  };

  it('is read as it was written', () => {
    const metadata = { labels: ownLabels(identity), annotations: ownAnnotations(identity) };
    expect(isManaged(metadata)).toBe(true);
    expect(readOwnership(metadata)).toEqual({
      revision: 7,
      userId: 'ada@example.com',
      requestId: identity.requestId,
      installation: 'i-1',
    });
  });

  it('belongs to one installation; without the annotation, it is recognised by its UID', () => {
    const metadata = { uid: 'u-1', labels: ownLabels(identity) };
    const marked = { ...metadata, annotations: ownAnnotations(identity) };
    expect(isOurs(marked, { identifier: 'web', installation: 'i-1', uid: null })).toBe(true);
    expect(isOurs(marked, { identifier: 'web', installation: 'i-2', uid: 'u-1' })).toBe(false);
    expect(isOurs(metadata, { identifier: 'web', installation: 'i-2', uid: 'u-1' })).toBe(true);
    expect(isOurs(metadata, { identifier: 'web', installation: 'i-2', uid: null })).toBe(false);
  });

  it("doesn't count an object without the manager label as ours", () => {
    expect(isManaged({})).toBe(false);
    expect(isManaged({ labels: { [labelNames.managedBy]: 'Helm' } })).toBe(false);
  });

  it('counts an invalid revision as 0, so that all others are newer', () => {
    for (const text of ['', '-1', '1.5', '1e3', 'seven', '9'.repeat(30)]) {
      const annotations = { [annotationNames.revision]: text };
      expect(readOwnership({ annotations }).revision).toBe(0);
    }
  });
});
