/** Nodes that are too old for their cluster are rejected or exit, and log why. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { credentials, status } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import { grpcClient } from '@windlass/grpc';
import { nodeClients } from '@windlass/lock-client/testing';
import { encodeCommands } from '@windlass/lock-wire';
import { RaftService } from '@windlass/proto/lock/internal/v1/raft';
import { EntryKind } from '@windlass/raft';
import { createMetrics } from '@windlass/telemetry';
import {
  eventually,
  freePorts,
  type LockmgrCluster,
  startLockmgr,
  temporaryFolder,
} from '@windlass/testkit';
import { openWal } from '@windlass/wal';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { machineVersionMax as newest, versionTooOldError } from './base/machine-versions.ts';
import { startFakePeer } from './testing/fake-peer.ts';
import { runCommand } from './testing/run-command.ts';
import { patiently, testTimeoutMs } from './testing/test-cluster.ts';

vi.setConfig({ testTimeout: testTimeoutMs });

const deadlineMs = 5_000;
const folder = temporaryFolder();
let cluster: LockmgrCluster;

beforeAll(async () => {
  cluster = await startLockmgr({ nodes: 1 });
});
afterAll(async () => {
  await cluster.stop();
  folder.remove();
});

function onlyNode() {
  return required(cluster.nodes[0], 'a node');
}

function connect() {
  const how = { credentials: credentials.createInsecure(), metrics: createMetrics('test') };
  const nodes = grpcClient(RaftService, onlyNode().address, how);
  const { close, operators } = nodeClients(onlyNode().address);
  return {
    nodes: nodes.calls,
    operators,
    close: () => {
      nodes.close();
      close();
    },
  };
}

async function memberCount(): Promise<number> {
  const { close, operators } = connect();
  const { members } = await operators.status({}, { deadlineMs });
  close();
  return members.length;
}

/** Runs a node next to a peer, until the node exits. */
async function runBeside(peer: string): Promise<{ readonly code: unknown; readonly log: string }> {
  const [grpcPort = 0, httpPort = 0] = await freePorts(2);
  const { exitCode, stdout } = await runCommand([], {
    LOG_FORMAT: 'json',
    NODE_NAME: 'lockmgr-1',
    LOCKMGR_PEERS: `lockmgr-0=${peer},lockmgr-1=127.0.0.1:${grpcPort}`,
    DATA_FOLDER: join(folder.path, 'joiner'),
    GRPC_PORT: String(grpcPort),
    HTTP_PORT: String(httpPort),
  });
  return { code: exitCode, log: stdout };
}

describe('a node that is too old for the cluster', () => {
  it('is rejected by AddMember, with the cluster version in the error', async () => {
    const { close, operators } = connect();
    const name = 'lockmgr-old';
    const peer = await startFakePeer({ name, memberId: 77n, machineVersionMax: 0 });
    const { address } = peer;
    // Retried, because this process can be too busy to respond as the peer.
    await eventually(async () => {
      const rejected = operators.addMember({ name, address }, { deadlineMs });
      await expect(rejected).rejects.toMatchObject({
        code: status.FAILED_PRECONDITION,
        message: expect.stringMatching(
          new RegExp(`lockmgr-old only supports .* but this cluster runs version ${newest}\\.`),
        ),
      });
    }, patiently);
    await peer.close();
    close();
    expect(await memberCount()).toBe(1);
  });

  it("can't join by its name either", async () => {
    const { close, nodes, operators } = connect();
    const { clusterId, name } = await operators.status({}, { deadlineMs });
    const member = { id: 78n, name, address: '127.0.0.1:1' };
    const rejected = nodes.join({ clusterId, member }, { deadlineMs });
    await expect(rejected).rejects.toMatchObject({
      code: status.FAILED_PRECONDITION,
      message: expect.stringContaining(`this cluster runs version ${newest}`),
    });
    close();
    expect(await memberCount()).toBe(1);
  });

  it('logs why it was rejected, and exits', async () => {
    const requested: number[] = [];
    const leader = await startFakePeer(
      { name: 'lockmgr-0', memberId: 1n, clusterId: 5n, machineVersionMax: 9 },
      ({ machineVersionMax }) => {
        requested.push(machineVersionMax);
        throw versionTooOldError('lockmgr-1', machineVersionMax, 9);
      },
    );
    const { code, log } = await runBeside(leader.address);
    await leader.close();
    expect(code).toBe(1);
    // The node doesn't retry, because the response can't change.
    expect(requested).toEqual([newest]);
    expect(log).toMatch(
      new RegExp(
        `VersionRejectedError.*rejected this node\\. .*lockmgr-1 only supports versions .* up to ${newest}, but this cluster runs version 9\\. Upgrade that node`,
      ),
    );
  });

  it('exits with an error if it is a member', async () => {
    const node = onlyNode();
    await node.stop();
    await logSwitchTo(newest + 1, join(node.dataFolder, 'log'));
    await node.launch();
    expect(await node.process().exited).toEqual({ code: 1, signal: null });
    const log = await readFile(node.logFile, 'utf8');
    expect(log).toMatch(
      new RegExp(
        `UnknownVersionError.*The cluster runs version ${newest + 1} of the lock machine, but this binary only supports versions up to ${newest}\\. Install a newer version`,
      ),
    );
    expect(log).not.toContain('AssertionError');
  });
});

/** Writes to the log what a leader with a newer version would have written. */
async function logSwitchTo(version: number, logFolder: string): Promise<void> {
  const opened = await openWal(logFolder);
  if (!opened.ok) throw opened.error;
  const { start, wal } = opened.value;
  const { hardState } = start;
  const last = start.entries.at(-1)?.index ?? start.snapshot?.index ?? 0;
  const data = encodeCommands([{ kind: 'set-version', version }]);
  const entry = { index: last + 1, term: hardState.term, kind: EntryKind.Command, data };
  await wal.append({ hardState, entries: [entry] });
  await wal.close();
}
