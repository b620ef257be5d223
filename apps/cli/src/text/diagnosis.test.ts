import type { Schemas } from '@windlass/api-client';
import { expect, it } from 'vitest';
import { diagnosisLines, overviewLines } from './diagnosis.ts';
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

const dependant: Schemas['Diagnosis'] = {
  ...diagnosis,
  summary: diagnosis.title,
  dependency: { name: 'orders', namespace: 'sales', text: '' },
  next: [
    { action: 'why', label: '', target: { kind: 'database', name: 'orders', namespace: 'sales' } },
  ],
};

it("leads to the database in the database's namespace", () => {
  expect(diagnosisLines(dependant, endpoint)).toContain(
    '  next: windlass why database/orders -n sales',
  );
});

it('indents dependants below their database, and prints a shared issue once', () => {
  const database = {
    ...diagnosis,
    kind: 'database' as const,
    title: 'Down',
    summary: 'Down',
    next: [],
  };
  const shared = { ...database, severity: 'warning' as const, sharedIssue: 'No backups' };
  const problems = [
    dependant,
    { ...database, name: 'orders' },
    { ...shared, name: 'a' },
    { ...shared, name: 'b.blog' },
  ];
  const changes = { items: [], state: 'current' as const, readAt: null, note: null };
  const overview = { at: '', summary: '', problemCount: 4, problems, parts: [], changes };
  expect(overviewLines(overview, endpoint).slice(2, -1)).toEqual([
    toned('!! database orders: Down', 'critical'),
    toned('     !! deployment web: New pods are not ready', 'critical'),
    '',
    toned('!  2 databases (a, b in blog): No backups', 'warning'),
    '     next: windlass why database/a -n shop',
  ]);
});
