import { type NextStep, type StepAction, stepActions } from '@windlass/diagnosis';
import { describe, expect, it } from 'vitest';
import { parse } from '../testing/parse.ts';
import { commandLine, type Endpoint, formatSteps } from './next-steps.ts';

const endpoint = { url: 'https://eu.example.com/', context: 'eu' };
const orders = { kind: 'database', name: 'orders.shop', namespace: 'shop' } as const;

function listCommands(steps: readonly NextStep[], where: Endpoint = endpoint): string[] {
  return formatSteps(steps, where).map((line) => line.replace(/^(?:next:)? +/, ''));
}

describe('next steps', () => {
  it('are commands that exist, for each action of the API', async () => {
    const parameters = {
      revision: 4,
      id: 'x',
      key: 'KEY',
      engine: 'postgres',
      storage: '20Gi',
      copy: 'orders-restored',
      object: { name: 'orders-1' },
    };
    const actions = Object.keys(stepActions).filter((action) => action !== 'runbook');
    const commands = listCommands(
      (actions as StepAction[]).map((action) => ({
        action,
        label: '',
        target: orders,
        ...parameters,
      })),
    );
    expect(commands).toHaveLength(actions.length);
    expect(commands).toContain('windlass logs database/orders --revision 4 -n shop --context eu');
    for (const command of commands) await parse(command);
  });

  it("are about the diagnosis's resource, unless they have a target", () => {
    const web = { kind: 'deployment', name: 'web', namespace: 'blog' } as const;
    const steps = [
      { action: 'restart', label: '' },
      { action: 'resume', label: '', target: orders },
    ] as const;
    expect(formatSteps(steps, endpoint, web)).toEqual([
      'next: windlass restart web -n blog --context eu',
      '      windlass db resume orders -n shop --context eu',
    ]);
  });

  it('show their condition and the missing role in a comment', () => {
    const condition = 'as a last resort';
    const step = { action: 'halt', label: '', target: orders, condition } as const;
    expect(listCommands([{ ...step, requiredRole: 'deployer' }])).toEqual([
      'windlass db halt orders -n shop --context eu  # as a last resort; needs the role deployer',
    ]);
  });

  it('name a preview instead of its namespace, but not instead of another one', () => {
    const preview = { reference: 'pr-1', namespace: 'pool-1' };
    const restartIn = (namespace: string): NextStep => ({
      action: 'restart',
      label: '',
      target: { kind: 'deployment', name: 'web', namespace },
    });
    const takeover = { action: 'takeover', label: '', id: 'x' } as const;
    const steps = [restartIn('pool-1'), restartIn('pool-10'), takeover];
    expect(listCommands(steps, { url: '', context: null, preview })).toEqual([
      'windlass restart web --preview pr-1',
      'windlass restart web -n pool-10',
      'windlass takeover x',
    ]);
  });

  it('use absolute URLs and shell quoting, and skip unknown actions', () => {
    const next = [
      { action: 'new', target: orders },
      { action: 'runbook', path: '/runbooks/quota' },
    ] as never;
    expect(listCommands(next)).toEqual(['https://eu.example.com/runbooks/quota']);
    expect(commandLine(endpoint, 'why', "a'; b")).toBe(`windlass why 'a'\\''; b' --context eu`);
  });
});
