import { create } from '@bufbuild/protobuf';
import { required } from '@windlass/base';
import { parseSettings } from '@windlass/config';
import { startGrpcServer } from '@windlass/grpc';
import { createHealth, type StopHook } from '@windlass/lifecycle';
import { LockScope } from '@windlass/lock-wire';
import { FormRequestSchema, ProbeRequestSchema } from '@windlass/proto/lock/internal/v1/raft';
import { createLog, createMetrics } from '@windlass/telemetry';
import { temporaryFolder } from '@windlass/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { settings as definition } from '../config.ts';
import { createDirectRoutes } from '../peers/routes.ts';
import { createRaftService } from '../services/raft-service.ts';
import { RaftGroup } from './raft-group.ts';

const self = { name: 'lockmgr-0', address: '127.0.0.1:1' };

/** Opens the log in this folder, but doesn't start the replica. */
async function openGroup(dataFolder: string) {
  const parsed = parseSettings(definition, {});
  const settings = { ...required(parsed.ok ? parsed.value : null, 'the defaults'), dataFolder };
  const hooks: StopHook[] = [];
  const lifetime = {
    signal: new AbortController().signal,
    onStop: (_name: string, hook: StopHook) => void hooks.push(hook),
    fail: (error: unknown) => expect.unreachable(String(error)),
  };
  const log = createLog({ app: 'test', level: 'error', format: 'text' });
  const deps = { settings, log, metrics: createMetrics('test'), health: createHealth(), lifetime };
  const options = { scope: LockScope.Regional, self, routes: createDirectRoutes };
  const group = await RaftGroup.open(deps, options);
  const close = async () => {
    await group.stop();
    for (const hook of hooks.toReversed()) await hook();
  };
  return { group, close };
}

function newCluster(clusterId: bigint, { self: member }: RaftGroup) {
  const id = BigInt(member.id);
  const configuration = { voters: [id], members: [{ ...member, id }] };
  return create(FormRequestSchema, { clusterId, configuration, tokenFloor: 1n });
}

/** If it looked empty, two nodes that have lost their disks could form a second cluster with it. */
describe('a restarted node that has not loaded its data yet', () => {
  async function restarted(): Promise<RaftGroup> {
    const folder = temporaryFolder();
    const first = await openGroup(folder.path);
    expect(await first.group.form(newCluster(7n, first.group))).toBe(true);
    await first.close();
    const { group, close } = await openGroup(folder.path);
    onTestFinished(() => close().finally(folder.remove));
    return group;
  }

  it('reports to other nodes that it belongs to a cluster', async () => {
    const group = await restarted();
    const { log, metrics, lifetime } = group.deps;
    const services = [createRaftService({ group, log, fail: lifetime.fail, describeRegion: null })];
    const server = await startGrpcServer({
      address: '127.0.0.1',
      port: 0,
      services,
      log,
      metrics,
      tls: null,
    });
    onTestFinished(() => server.close(1_000));
    const address = `127.0.0.1:${server.port}`;
    const probed = await group.network.peerCalls.probe(address, create(ProbeRequestSchema), 20_000);
    expect(probed).toMatchObject({ ok: true, value: { clusterId: 7n } });
  });

  it('rejects a proposal for another cluster', async () => {
    const group = await restarted();
    expect(await group.form(newCluster(8n, group))).toBe(false);
  });
});
