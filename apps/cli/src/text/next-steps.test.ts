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
    const dependency = { name: 'orders', namespace: 'shop', text: '' };
    const steps = nextSteps({ kind: 'database', name: 'orders', next, dependency }, endpoint);
    expect(steps).toHaveLength(next.length);
    expect(steps).toContain('windlass logs database/orders --revision 4 --context eu');
    for (const step of steps) await parse(step);
  });

  it.each([
    ['`windlass db resume orders -n shop`', '`windlass db resume orders -n shop --context eu`'],
    ['`windlass db resume orders`', '`windlass db resume orders -n blog --context eu`'],
  ])('add the namespace and the context to %s', (text, expected) => {
    expect(addContext(text, { ...endpoint, namespace: 'blog' })).toBe(expected);
  });

  it.each([
    ['restart web -n pool-1', 'restart web --preview pr-1'],
    ['apply', 'apply --preview pr-1'],
    ['why orders -n pool-10', 'why orders -n pool-10'],
    ['preview down pr-1', 'preview down pr-1'],
  ])('name a preview instead of its namespace in "%s"', (command, expected) => {
    const preview = { reference: 'pr-1', namespace: 'pool-1' };
    const inPreview = { context: null, namespace: 'pool-1', preview };
    const once = addContext(`\`windlass ${command}\``, inPreview);
    expect(once).toBe(`\`windlass ${expected}\``);
    expect(addContext(once, inPreview)).toBe(once);
  });

  it('use absolute URLs and shell quoting, and skip unknown actions', () => {
    const next = [{ action: 'new' }, { action: 'runbook', path: '/runbooks/quota' }] as never;
    expect(nextSteps({ kind: 'deployment', name: 'web', next }, endpoint)).toEqual([
      'https://eu.example.com/runbooks/quota',
    ]);
    expect(commandLine(endpoint, 'why', "a'; b")).toBe(`windlass why 'a'\\''; b' --context eu`);
  });
});
