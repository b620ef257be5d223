import { parseSettings } from '@windlass/config';
import { describe, expect, it } from 'vitest';
import { makePlan } from '../planning.ts';
import { stackSettings } from '../settings.ts';
import { stackFolder } from '../state/folder.ts';
import type { StackPlan } from '../state/plan.ts';
import { streamsComponents, streamsEnvironment } from './streams.ts';

const folder = stackFolder('test', '/x');
const connections = { databaseUrl: null, natsUrl: 'nats://127.0.0.1:1', kubeconfig: '/k' };
const theirAws = {
  AWS_ACCESS_KEY_ID: 'theirs',
  AWS_SECRET_ACCESS_KEY: 'secret',
  AWS_SESSION_TOKEN: 'secret',
  AWS_PROFILE: 'production',
  AWS_REGION: 'eu-west-1',
};

async function createPlan(env: Record<string, string>): Promise<StackPlan> {
  const settings = parseSettings(stackSettings, env);
  if (!settings.ok) throw new Error(JSON.stringify(settings.error));
  const plan = await makePlan(settings.value, {}, env['KUBECONFIG'] ?? null);
  if (!plan.ok) throw new Error(JSON.stringify(plan.error));
  return plan.value;
}

const listComponents = (plan: StackPlan) =>
  streamsComponents({
    folder,
    plan,
    connections: () => connections,
    servers: ['nats'],
  }).map(({ name }) => name);

describe('the streams of the stack', () => {
  it("use two stand-ins, without settings of the user's AWS account", async () => {
    const plan = await createPlan({});
    expect(listComponents(plan)).toEqual(['kinesis', 'dynamodb', 'streams']);
    const environment = streamsEnvironment(theirAws, folder, plan, connections);
    expect(environment).toMatchObject({
      AWS_ENDPOINT_URL_KINESIS: `http://127.0.0.1:${plan.ports.kinesis}`,
      AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${plan.ports.dynamodb}`,
      AWS_REGION: 'us-east-1',
      AWS_ACCESS_KEY_ID: 'local',
      KUBECONFIG: '/k',
      NATS_URL: 'nats://127.0.0.1:1',
    });
    expect(Object.keys(environment)).not.toContain('AWS_PROFILE');
    expect(Object.keys(environment)).not.toContain('AWS_SESSION_TOKEN');
  });

  it.each([
    { STREAMS: 'aws' },
    { AWS_ENDPOINT_URL: 'http://localhost:4566' },
    { AWS_ENDPOINT_URL_KINESIS: 'http://localhost:4566' },
  ])("use the user's services if they are set: %o", async (env) => {
    const plan = await createPlan(env);
    expect(plan.aws.kind).toBe('external');
    expect([plan.ports.kinesis, plan.ports.dynamodb]).toEqual([0, 0]);
    expect(listComponents(plan)).toEqual(['aws', 'streams']);
    const environment = streamsEnvironment({ ...theirAws, ...env }, folder, plan, connections);
    expect(environment).toMatchObject({ ...theirAws, ...env });
  });

  it("don't run if they are off, or in the user's own cluster", async () => {
    for (const env of [{ STREAMS: 'off' }, { KUBECONFIG: '/theirs' }]) {
      const plan = await createPlan(env);
      expect(plan.streams).toBe(false);
      expect(listComponents(plan)).toEqual([]);
      expect([plan.ports.kinesis, plan.ports.dynamodb, plan.ports.streams]).toEqual([0, 0, 0]);
    }
  });
});
