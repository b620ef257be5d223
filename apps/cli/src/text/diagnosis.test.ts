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
