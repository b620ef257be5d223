import { readFileSync } from 'node:fs';
import type { Schemas } from '@windlass/api-client';
import { describe, expect, it } from 'vitest';
import { parse } from '../testing/parse.ts';
import { addContext, commandLine, nextSteps } from './next-steps.ts';

describe('next steps', () => {
  const endpoint = { url: 'https://eu.example.com/', context: 'eu' };

  it('are commands that exist, for each action of the API', async () => {
    const openapi = readFileSync(new URL('../../../api/openapi.json', import.meta.url), 'utf8');
    const actions: Schemas['NextStep']['action'][] =
      JSON.parse(openapi).components.schemas.NextStep.properties.action.enum;
    const next = actions
      .filter((action) => action !== 'runbook')
      .map((action) => ({ action, label: '', revision: 4, id: 'x' }));
    const steps = nextSteps({ kind: 'database', name: 'orders', next }, endpoint);
    expect(steps).toHaveLength(next.length);
    expect(steps).toContain('windlass logs database/orders --context eu');
    for (const step of steps) await parse(step);
  });

  it.each([
    ['`windlass db resume orders -n shop`', '`windlass db resume orders -n shop --context eu`'],
    ['`windlass db resume orders`', '`windlass db resume orders -n blog --context eu`'],
  ])('add the namespace and the context to %s', (text, expected) => {
    expect(addContext(text, { ...endpoint, namespace: 'blog' })).toBe(expected);
  });

  it('use absolute URLs and shell quoting, and skip unknown actions', () => {
    const next = [{ action: 'new' }, { action: 'runbook', path: '/runbooks/quota' }] as never;
    expect(nextSteps({ kind: 'deployment', name: 'web', next }, endpoint)).toEqual([
      'https://eu.example.com/runbooks/quota',
    ]);
    expect(commandLine(endpoint, 'why', "a'; b")).toBe(`windlass why 'a'\\''; b' --context eu`);
  });
});
