import type { Schemas } from '@windlass/api-client';
import { expect, it } from 'vitest';
import { diagnosisLines } from './diagnosis.ts';
import { toned } from './lines.ts';

const endpoint = { url: 'https://windlass.example.com', context: null };
const diagnosis: Schemas['Diagnosis'] = {
  kind: 'deployment',
  name: 'web',
  namespace: 'shop',
  severity: 'critical',
  state: 'degraded',
  since: null,
  title: 'New pods are not ready',
  summary: 'Degraded for 14 min (NotReady)',
  causes: [],
  stillWorks: null,
  next: [{ action: 'logs', label: 'View logs' }],
};

it('prints the title, followed by the details', () => {
  expect(diagnosisLines(diagnosis, endpoint)).toEqual([
    toned('deployment web: New pods are not ready', 'critical'),
    '  Degraded for 14 min (NotReady)',
    '  next: windlass logs web -n shop',
  ]);
});

it('names the role that the user lacks for a next step', () => {
  const step = { action: 'rollback', label: '', revision: 3, requiredRole: 'responder' } as const;
  expect(diagnosisLines({ ...diagnosis, next: [step] }, endpoint)).toContain(
    '  next: windlass rollback web 3 -n shop  # needs the role responder',
  );
});
