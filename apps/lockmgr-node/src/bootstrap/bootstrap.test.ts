import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import { fail, ok } from '@windlass/base';
import { GrpcError } from '@windlass/grpc';
import {
  type FormRequest,
  FormResponseSchema,
  JoinResponseSchema,
  ProbeResponseSchema,
} from '@windlass/proto/lock/internal/v1/raft';
import { createLog } from '@windlass/telemetry';
import { expect, it } from 'vitest';
import { becomeMember } from './bootstrap.ts';
import { computeTokenFloor } from './initial-state.ts';

const address = '127.0.0.1:1';

const unavailable = fail(new GrpcError(status.UNAVAILABLE, 'unavailable'));
const unreachable = {
  form: () => Promise.resolve(unavailable),
  join: () => Promise.resolve(unavailable),
  close: () => undefined,
};
const common = {
  self: { name: 'lockmgr-0', address, id: 1 },
  others: () => Promise.resolve([{ name: 'lockmgr-1', address }]),
  machineVersionMax: 1,
  log: createLog({ app: 'test', level: 'error', format: 'json' }),
  nowMs: () => 0,
  tokenFloor: 0,
  newClusterId: () => 9,
  isMember: () => false,
  hasState: () => false,
  startEmpty: () => Promise.resolve(),
  onLeader: () => undefined,
};

it('creates the cluster when the ID of a peer changes after the first attempt', async () => {
  const stopping = new AbortController();
  let otherId = 2n;
  let rounds = 0;
  const formed: FormRequest[] = [];
  await becomeMember({
    ...common,
    calls: {
      probe: () => {
        rounds += 1;
        if (rounds === 5) stopping.abort();
        const response = { name: 'lockmgr-1', memberId: otherId, machineVersionMax: 1 };
        return Promise.resolve(ok(create(ProbeResponseSchema, response)));
      },
      form: (_address, { configuration }) => {
        if (rounds === 1) {
          // It crashes, and restarts with an empty disk.
          otherId = 3n;
          return Promise.resolve(unavailable);
        }
        const accepted = configuration?.voters.includes(otherId) === true;
        return Promise.resolve(ok(create(FormResponseSchema, { accepted })));
      },
      join: () => Promise.resolve(unavailable),
      close: () => undefined,
    },
    signal: stopping.signal,
    form: (request) => {
      formed.push(request);
      return Promise.resolve(true);
    },
  });
  expect(formed.map(({ configuration }) => configuration?.voters)).toEqual([[1n, 3n]]);
});

it('installs the initial state if the peers accepted its proposal, but responded too late', async () => {
  const formed: FormRequest[] = [];
  const listed = { name: 'lockmgr-1', memberId: 2n, clusterId: 9n, listsAsker: true };
  const responses = [{ name: 'lockmgr-1', memberId: 2n }, listed];
  await becomeMember({
    ...common,
    calls: {
      ...unreachable,
      probe: () => Promise.resolve(ok(create(ProbeResponseSchema, responses.shift()))),
    },
    signal: new AbortController().signal,
    form: (request) => {
      formed.push(request);
      return Promise.resolve(true);
    },
    startEmpty: () => Promise.reject(new Error('must not start empty')),
  });
  expect(formed).toMatchObject([{ clusterId: 9n, configuration: { voters: [1n, 2n] } }]);
});

it('uses the advertised address of a node, if there is one', async () => {
  const advertised = ['locks.example.com:9090', ''];
  let id = 1n;
  const formed: FormRequest[] = [];
  await becomeMember({
    ...common,
    others: () =>
      Promise.resolve([
        { name: 'lockmgr-1', address },
        { name: 'lockmgr-2', address },
      ]),
    calls: {
      ...unreachable,
      probe: () => {
        id += 1n;
        const name = `lockmgr-${id - 1n}`;
        const response = { name, memberId: id, advertisedAddress: advertised.shift() ?? '' };
        return Promise.resolve(ok(create(ProbeResponseSchema, response)));
      },
      form: () => Promise.resolve(ok(create(FormResponseSchema, { accepted: true }))),
    },
    signal: new AbortController().signal,
    form: (request) => {
      formed.push(request);
      return Promise.resolve(true);
    },
  });
  const members = formed[0]?.configuration?.members.map((member) => member.address);
  expect(members).toEqual([address, 'locks.example.com:9090', address]);
});

it("doesn't create a cluster in which one node counts as two", async () => {
  const stopping = new AbortController();
  const names = ['lockmgr-1', 'lockmgr-2'];
  let probes = 0;
  await becomeMember({
    ...common,
    // The second address is wrong, and leads to the first node.
    others: () => Promise.resolve(names.map((name) => ({ name, address }))),
    calls: {
      ...unreachable,
      form: () => Promise.resolve(ok(create(FormResponseSchema, { accepted: true }))),
      probe: () => {
        probes += 1;
        if (probes === 4) stopping.abort();
        return Promise.resolve(
          ok(create(ProbeResponseSchema, { name: 'lockmgr-1', memberId: 2n })),
        );
      },
    },
    signal: stopping.signal,
    form: () => Promise.reject(new Error('it has only two nodes')),
  });
  expect(probes).toBe(4);
});

it('joins again if one of its earlier Join requests has replaced its ID', async () => {
  const isListed = [false, true, false, true];
  let joins = 0;
  let starts = 0;
  await becomeMember({
    ...common,
    calls: {
      ...unreachable,
      probe: () => {
        const listsAsker = isListed.shift() ?? true;
        const response = { name: 'lockmgr-1', memberId: 2n, clusterId: 9n, listsAsker };
        return Promise.resolve(ok(create(ProbeResponseSchema, response)));
      },
      join: () => {
        joins += 1;
        return Promise.resolve(ok(create(JoinResponseSchema)));
      },
    },
    signal: new AbortController().signal,
    form: () => Promise.reject(new Error('there is a cluster')),
    isMember: () => starts > 0,
    hasState: () => isListed.length === 0,
    startEmpty: () => {
      starts += 1;
      return Promise.resolve();
    },
  });
  expect(joins).toBe(2);
});

it('stops waiting for a leader when the node shuts down', async () => {
  const stopping = new AbortController();
  const member = { name: 'lockmgr-1', memberId: 2n, clusterId: 9n, machineVersionMax: 1 };
  await becomeMember({
    ...common,
    calls: {
      probe: () => Promise.resolve(ok(create(ProbeResponseSchema, member))),
      form: () => Promise.resolve(unavailable),
      join: (_address, _request, _deadlineMs, signal) =>
        new Promise((resolve) => {
          signal.addEventListener('abort', () => resolve(unavailable));
          stopping.abort();
        }),
      close: () => undefined,
    },
    signal: stopping.signal,
    form: () => Promise.resolve(false),
  });
  expect(stopping.signal.aborted).toBe(true);
});

const nowMs = Date.UTC(2026, 10, 21);
const byClock = computeTokenFloor(nowMs, 0);

it.each([
  { name: 'the clock, if the floors are old', own: 7, peer: [9], expected: 0 },
  { name: 'its own floor', own: byClock + 2, peer: [byClock + 1], expected: byClock + 2 },
  { name: "a peer's floor that is set late", own: 0, peer: [0, 8e15], expected: 8e15 },
])('starts the tokens above $name', async ({ own, peer, expected }) => {
  const floors = [...peer];
  const formed: bigint[] = [];
  await becomeMember({
    ...common,
    nowMs: () => nowMs,
    tokenFloor: own,
    calls: {
      ...unreachable,
      probe: () => {
        const tokenFloor = BigInt(floors.shift() ?? 0);
        const response = { name: 'lockmgr-1', memberId: 2n, tokenFloor };
        return Promise.resolve(ok(create(ProbeResponseSchema, response)));
      },
      // The peer restarts until it has its last floor.
      form: () =>
        Promise.resolve(ok(create(FormResponseSchema, { accepted: floors.length === 0 }))),
    },
    signal: new AbortController().signal,
    form: ({ tokenFloor }) => Promise.resolve(formed.push(tokenFloor) > 0),
  });
  expect(formed).toEqual([BigInt(computeTokenFloor(nowMs, expected))]);
});

const dayMs = 86_400_000;

it.each([
  { name: "a peer's clock, with a floor", floor: 8e15, peerMs: nowMs + dayMs },
  { name: "a peer's clock, without a floor", floor: 0, peerMs: nowMs + dayMs },
  { name: "its own clock, if the peer's is behind", floor: 8e15, peerMs: nowMs - dayMs },
])('derives the first token from $name', async ({ floor, peerMs }) => {
  const response = { name: 'lockmgr-1', memberId: 2n, nowMs: BigInt(peerMs) };
  const formed: bigint[] = [];
  await becomeMember({
    ...common,
    nowMs: () => nowMs,
    tokenFloor: floor,
    calls: {
      ...unreachable,
      probe: () => Promise.resolve(ok(create(ProbeResponseSchema, response))),
      form: () => Promise.resolve(ok(create(FormResponseSchema, { accepted: true }))),
    },
    signal: new AbortController().signal,
    form: ({ tokenFloor }) => Promise.resolve(formed.push(tokenFloor) > 0),
  });
  expect(formed).toEqual([BigInt(computeTokenFloor(Math.max(nowMs, peerMs), floor))]);
});
