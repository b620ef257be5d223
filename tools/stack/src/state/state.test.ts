import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownIdentity, type ProcessIdentity, takeLock } from '@windlass/testkit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { stackFolder } from './folder.ts';
import {
  isInfrastructureOnly,
  readHold,
  removeHold,
  setInfrastructureOnly,
  writeHold,
} from './holds.ts';
import { readLockCluster, writeLockCluster } from './lock-cluster.ts';
import { readOtherStacksPorts } from './other-stacks.ts';
import {
  parseState,
  readKnownState,
  readState,
  type StackState,
  stateVersion,
  writeState,
} from './state-file.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'stack-state-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const own = ownIdentity();
const dead: ProcessIdentity = { pid: process.pid, startTime: 'long ago' };

const state: StackState = {
  version: stateVersion,
  supervisor: own,
  startedAtMs: 1,
  plan: {
    ports: {
      app: 0,
      api: 1,
      worker: 2,
      watcher: 3,
      reconciler: 0,
      operator: 0,
      lockmgr: 7,
      'lockmgr-http': 8,
      postgres: 4,
      nats: 5,
      kubernetes: 6,
      kinesis: 9,
      dynamodb: 10,
      streams: 11,
    },
    moved: [],
    only: null,
    postgres: { kind: 'own' },
    nats: { kind: 'external', shown: 'nats://there:4222/' },
    kubernetes: { kind: 'own' },
    lockmgr: { kind: 'own' },
    operator: 'kubedb',
    natsSyncsAlways: true,
    readyDeadlineMs: 180_000,
    aws: { kind: 'own' },
    streams: true,
  },
  connections: { databaseUrl: null, natsUrl: null, kubeconfig: null },
  components: [],
};

describe('the ports of the lock managers', () => {
  it('are stored outside the state file, which drops them if no lock managers run', () => {
    const stack = stackFolder('test', folder);
    mkdirSync(stack.path, { recursive: true });
    expect(readLockCluster(stack)).toBeNull();
    writeLockCluster(stack, { lockmgr: 9090, 'lockmgr-2': 9100 });
    expect(readLockCluster(stack)).toEqual({ lockmgr: 9090, 'lockmgr-2': 9100 });
  });
});

describe('the ports of other stacks', () => {
  const createStack = (checkout: string) => {
    const stack = stackFolder('default', join(folder, checkout));
    mkdirSync(stack.path, { recursive: true });
    return stack;
  };

  it('are avoided in all checkouts, even if nothing listens there now', () => {
    const [a, b] = [createStack('a'), createStack('b')];
    const list = join(folder, 'list');
    writeLockCluster(a, { lockmgr: 9090 });
    expect(readOtherStacksPorts(a, list)).toEqual(new Set());
    expect(readOtherStacksPorts(b, list)).toEqual(new Set([9090]));
    writeState(a.stateFile, state);
    expect(readOtherStacksPorts(b, list)).toEqual(new Set([9090]));
    takeLock(a.lockFile, own);
    expect(readOtherStacksPorts(b, list)).toContain(state.plan.ports.postgres);
  });

  it('are forgotten when their checkout is deleted', () => {
    const [a, b] = [createStack('a'), createStack('b')];
    const list = join(folder, 'list');
    writeLockCluster(a, { lockmgr: 9090 });
    readOtherStacksPorts(a, list);
    rmSync(join(folder, 'a'), { recursive: true });
    expect(readOtherStacksPorts(b, list)).toEqual(new Set());
    expect(readdirSync(list)).toHaveLength(1);
  });
});

describe('the state file', () => {
  it('returns what was written, and uses a single file', () => {
    const path = join(folder, 'state.json');
    writeState(path, state);
    expect(readState(path)).toEqual(state);
    expect(readdirSync(folder)).toEqual(['state.json']);
  });

  it('is null before the first start', () => {
    expect(readState(join(folder, 'state.json'))).toBeNull();
  });

  it('is rejected if it is incomplete or has another version', () => {
    expect(parseState('{"version":')).toBeNull();
    expect(parseState(JSON.stringify({ ...state, version: stateVersion + 1 }))).toBeNull();
    expect(parseState('null')).toBeNull();
    const path = join(folder, 'state.json');
    writeFileSync(path, '{}');
    expect(readKnownState(path)).toBeNull();
    expect(() => readState(path)).toThrow(/make restart/);
  });
});

describe('a hold', () => {
  it('lasts as long as its process', () => {
    writeHold(folder, 'api', own);
    expect(readHold(folder, 'api')).toEqual(own);
    expect(readHold(folder, 'worker')).toBeNull();
    writeHold(folder, 'api', dead);
    expect(readHold(folder, 'api')).toBeNull();
    removeHold(folder, 'api');
    expect(readdirSync(folder)).toEqual([]);
  });

  it('covers all apps if only the servers should run', () => {
    expect(isInfrastructureOnly(folder)).toBe(false);
    setInfrastructureOnly(folder, true);
    expect(isInfrastructureOnly(folder)).toBe(true);
    setInfrastructureOnly(folder, false);
    expect(isInfrastructureOnly(folder)).toBe(false);
  });
});

describe('the name of a stack', () => {
  it('cannot be used to escape its folder', () => {
    expect(stackFolder('b-2', '/x').path).toBe('/x/.windlass/b-2');
    for (const name of ['', '..', 'a/b', 'A', '-a', 'a'.repeat(32)]) {
      expect(() => stackFolder(name, '/x')).toThrow(RangeError);
    }
  });
});
