import { create } from '@bufbuild/protobuf';
import { LockCode } from '@windlass/lock-wire';
import { RemoveMemberRequestSchema } from '@windlass/proto/lock/v1/cluster';
import { MessageKind } from '@windlass/raft';
import { createLog } from '@windlass/telemetry';
import { expect, it } from 'vitest';
import { LockCalls } from '../group/lock-calls.ts';
import { Placement } from '../group/placement.ts';
import { fromLeader, newMember } from '../testing/new-member.ts';
import { createAccessRules } from './access.ts';
import { createMemberCalls } from './cluster-service.ts';
import type { Forwarding } from './forwarding.ts';
import { createInternalContext } from './stream-context.ts';

it('lets the leader decide whether a member is unknown', async () => {
  const { group, runner, replica } = await newMember();
  const unary: Forwarding['unary'] = (_method, handle) => handle;
  const peers = { isGuarded: false, isNode: () => false, require: () => undefined };
  const noPeers = () => Promise.reject(new Error('no peers in this test'));
  const { removeMember } = createMemberCalls({
    access: createAccessRules({ adminToken: null, adminNames: [] }, peers, () => undefined),
    calls: new LockCalls(group),
    checks: { requireScope: () => undefined },
    forwarding: { unary },
    group: { ...group, hasCaughtUp: true, placement: new Placement(false) },
    peerCalls: { probe: noPeers, form: noPeers, join: noPeers, close: () => undefined },
    peers: [],
    log: createLog({ app: 'test', level: 'error', format: 'json' }),
    region: 'us-east',
    buildVersion: '0',
    enforcesTenants: false,
    tenants: [],
  });

  replica.receive(fromLeader({ kind: MessageKind.Heartbeat }));
  runner.deliver(replica.turn(performance.now()));
  // Its log doesn't name this member yet.
  const removed = removeMember(create(RemoveMemberRequestSchema, { name: 'lockmgr-3' }), {
    ...createInternalContext(60_000),
    peer: () => ({ address: '127.0.0.1:3', certificate: null }),
  });
  runner.deliver(replica.turn(performance.now()));
  await expect(removed).rejects.toMatchObject({ code: LockCode.NotLeader });
});
