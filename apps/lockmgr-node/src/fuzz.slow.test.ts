/**
 * Sends malformed and extreme messages to each method of a real node, from a seed. To run more
 * seeds within a time limit:
 * `LOCKMGR_FUZZ_SEEDS=200 LOCKMGR_FUZZ_SECONDS=600 vitest run apps/lockmgr-node/src/fuzz`
 */
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { createFileRegistry, type DescMethod, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { Client, credentials, status } from '@grpc/grpc-js';
import { type Random, required, seededRandom } from '@windlass/base';
import { channelOptions } from '@windlass/grpc';
import { createLockClient } from '@windlass/lock-client';
import { RaftService } from '@windlass/proto/lock/internal/v1/raft';
import { LockService } from '@windlass/proto/lock/v1';
import { ClusterService } from '@windlass/proto/lock/v1/cluster';
import { eventually, lacksProc } from '@windlass/testkit';
import { describe, expect, it } from 'vitest';
import { callWith } from './testing/fuzz-calls.ts';
import { FuzzKind, generateFuzzBytes, type KnownValues, noise } from './testing/fuzz-messages.ts';
import { logProblems } from './testing/node-logs.ts';
import { patiently, testCluster, testTimeoutMs, withRetries } from './testing/test-cluster.ts';

const seedsCount = Number(process.env['LOCKMGR_FUZZ_SEEDS'] ?? 2);
const secondsMax = Number(process.env['LOCKMGR_FUZZ_SECONDS'] ?? 20);

/** Memory limit of the process, whatever it receives. It starts with about 120 MiB. */
const residentMibMax = 600;
const timeout = testTimeoutMs + secondsMax * 1_000;
const deadlineMs = 5_000;
const kinds = Object.values(FuzzKind);

/** Maximum number of calls at a time, because the node must also serve others. */
const inFlightMax = 20;

const methods: readonly DescMethod[] = [
  LockService,
  ClusterService,
  RaftService,
  loadService('grpc-health-check/proto', 'grpc.health.v1.Health'),
  loadService(
    '@grpc/reflection/build/proto/grpc/reflection/v1',
    'grpc.reflection.v1.ServerReflection',
  ),
].flatMap((service) => service.methods);
/** Created once. It takes a third of a second, in which this process can't renew sessions. */
const huge = noise(
  required(channelOptions()['grpc.max_receive_message_length'], 'a limit') + 1,
  seededRandom('huge'),
);
const { cleanUp, connect, cluster } = testCluster();

/** Excludes UNKNOWN, which would indicate an unexpected error. */
const expectedCodes: ReadonlySet<status> = new Set([
  status.OK,
  status.CANCELLED,
  status.INVALID_ARGUMENT,
  status.DEADLINE_EXCEEDED,
  status.NOT_FOUND,
  status.PERMISSION_DENIED,
  status.RESOURCE_EXHAUSTED,
  status.FAILED_PRECONDITION,
  status.ABORTED,
  status.OUT_OF_RANGE,
  status.UNIMPLEMENTED,
  status.UNAVAILABLE,
]);

describe.skipIf(lacksProc())('a node that gets malformed and extreme messages', () => {
  it('returns an expected status for each message, stays up, and keeps its locks', {
    timeout,
  }, async () => {
    const leader = await cluster().leader();
    const { pid } = leader.process();
    const holder = createLockClient({ addresses: cluster().addresses });
    cleanUp(holder.close);
    const held = await holder.acquire('kept');
    const { locks } = connect(leader.address);
    const { sessionId } = await eventually(
      () => locks.openSession({ ttlMs: 60_000 }, { deadlineMs }),
      patiently,
    );
    // Leaves out the IDs of the cluster and the member. A caller who sends Raft messages with these
    // IDs, and isn't blocked by PEER_TOKEN or certificates, acts as a Byzantine member. Raft
    // doesn't protect against that.
    const known: KnownValues = { sessionId: [sessionId], key: ['fuzz'] };
    const channel = new Client(leader.address, credentials.createInsecure(), {
      ...channelOptions(),
      'grpc.max_send_message_length': -1,
    });
    cleanUp(() => channel.close());

    const untilMs = performance.now() + secondsMax * 1_000;
    let seeds = 0;
    for (; seeds < seedsCount && performance.now() < untilMs; seeds += 1) {
      const statuses = await fuzz(channel, known, seededRandom(seeds), seeds === 0);
      const unexpected = statuses.filter(({ code }) => !expectedCodes.has(code));
      expect({ seeds, unexpected }).toEqual({ seeds, unexpected: [] });
      expect(statuses.length).toBeGreaterThanOrEqual(methods.length * kinds.length);
      const pair = await holder.acquire(`pair ${seeds}`);
      expect(await pair.release()).toEqual({ lost: false });
      expect(await residentMib(pid)).toBeLessThan(residentMibMax);
    }
    process.stdout.write(`${seeds} seeds, ${Math.round(await residentMib(pid))} MiB resident\n`);
    expect(await logProblems(cluster().nodes)).toEqual([]);

    expect(leader.process().pid).toBe(pid);
    // Wait for any election to finish.
    for (const node of cluster().nodes) await eventually(node.isReady, patiently);
    const isValid = await withRetries(() => holder.validate('kept', held.token));
    expect(isValid).toBe(true);
    expect(await held.release()).toEqual({ lost: false });
  });
});

/** Compiles the .proto files in a folder of a package. */
function loadService(folder: string, name: string) {
  const cwd = resolve(import.meta.dirname, '../../../node_modules');
  const set = execFileSync('.bin/buf', ['build', folder, '--output=-'], { cwd });
  return required(
    createFileRegistry(fromBinary(FileDescriptorSetSchema, set)).getService(name),
    name,
  );
}

async function residentMib(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(required(/VmRSS:\s+(\d+) kB/.exec(status)?.[1], 'VmRSS')) / 1_024;
}

type CallResult = { readonly method: string; readonly kind: string; readonly code: status };

async function fuzz(channel: Client, known: KnownValues, random: Random, withHuge: boolean) {
  const results: CallResult[] = [];
  const waiting = methods.flatMap((method) =>
    generateRequests(method, known, random.child(method.name), withHuge),
  );
  const worker = async () => {
    for (let work = waiting.pop(); work !== undefined; work = waiting.pop()) {
      const { kind, messages, method } = work;
      const code = await callWith(channel, method, messages);
      results.push({ method: method.name, kind, code });
    }
  };
  await Promise.all(Array.from({ length: inFlightMax }, worker));
  return results;
}

function generateRequests(
  method: DescMethod,
  known: KnownValues,
  random: Random,
  withHuge: boolean,
) {
  const small = kinds.map((kind) => ({
    method,
    kind,
    messages: Array.from({ length: random.integer(1, 3) }, () =>
      generateFuzzBytes(kind, method.input, known, random),
    ),
  }));
  if (!withHuge) return small;
  return [...small, { method, kind: 'huge', messages: [huge] }];
}
