import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { parseSettings } from '@windlass/config';
import { GrpcError } from '@windlass/grpc';
import { ProbeResponseSchema } from '@windlass/proto/lock/internal/v1/raft';
import { createLog } from '@windlass/telemetry';
import { expect, it } from 'vitest';
import { settings as definition } from '../config.ts';
import { createRoster } from './roster.ts';

type Described = Awaited<ReturnType<Parameters<typeof createRoster>[0]['calls']['probe']>>;

const rejected = new GrpcError(status.UNAVAILABLE, 'connect ECONNREFUSED');
const east = { id: 'east', nodes: ['lockmgr-0'] };

it.each<[string, Described, string]>([
  ['is unreachable', { ok: false, error: rejected }, 'with REGION_PEERS and REGION_TOKEN'],
  [
    'lists other regions',
    { ok: true, value: create(ProbeResponseSchema, { region: { ...east, peers: ['south'] } }) },
    'it lists the regions east, south, but this region lists east, west',
  ],
])('logs why a region is not ready: it %s', async (_, response, problem) => {
  const env = { REGION_ID: 'west', REGION_PEERS: 'east=127.0.0.1:9091' };
  const settings = parseSettings(definition, env);
  if (!settings.ok) throw new Error('the settings are valid');
  const lines: string[] = [];
  const destination = { write: (line: string) => void lines.push(line) };
  const log = createLog({ app: 'test', level: 'info', format: 'json', destination });
  const calls = { probe: () => Promise.resolve(response) };
  const members = createRoster({ settings: settings.value, calls, log });
  expect(await members()).toEqual([{ name: 'east', address: '' }]);
  expect(lines.join()).toContain(problem);
});
