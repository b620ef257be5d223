/** Three etcd members as processes, with separate data folders, and with fsync. */
import { spawn } from 'node:child_process';
import { openSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, freePorts, locateServers, temporaryFolder } from '@windlass/testkit';
import type { LockServers } from './lock-side.ts';

const membersCount = 3;
const healthDeadlineMs = 30_000;
const stopDeadlineMs = 15_000;

/** @param seenAt the port at which the members reach this port; by default, the same one */
export async function startEtcdCluster(
  seenAt: (port: number) => Promise<number> = (port) => Promise.resolve(port),
): Promise<LockServers> {
  const folder = temporaryFolder();
  const ports = await freePorts(2 * membersCount);
  const members = await Promise.all(
    Array.from({ length: membersCount }, async (_, index) => ({
      name: `etcd-${index}`,
      client: `http://127.0.0.1:${ports[2 * index]}`,
      peer: `http://127.0.0.1:${ports[2 * index + 1]}`,
      seen: `http://127.0.0.1:${await seenAt(ports[2 * index + 1] ?? 0)}`,
    })),
  );
  const initialCluster = members.map(({ name, seen }) => `${name}=${seen}`).join(',');
  const program = locateServers().path('etcd');
  const children = members.map(({ name, client, peer, seen }) => {
    const output = openSync(join(folder.path, `${name}.log`), 'a');
    const args = [
      `--name=${name}`,
      `--data-dir=${join(folder.path, name)}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${seen}`,
      `--initial-cluster=${initialCluster}`,
      '--log-level=warn',
    ];
    const child = spawn(program, args, { stdio: ['ignore', output, output] });
    const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    return { child, exited };
  });
  const stop = async () => {
    for (const { child } of children) child.kill('SIGTERM');
    const killer = setTimeout(() => {
      for (const { child } of children) child.kill('SIGKILL');
    }, stopDeadlineMs);
    await Promise.all(children.map(({ exited }) => exited));
    clearTimeout(killer);
    folder.remove();
  };
  const endpoints = members.map(({ client }) => client);
  const areHealthy = async () => {
    const responses = await Promise.all(endpoints.map((endpoint) => fetch(`${endpoint}/health`)));
    return responses.every(({ ok }) => ok);
  };
  try {
    await eventually(areHealthy, { deadlineMs: healthDeadlineMs });
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    endpoints,
    pids: () => children.map(({ child }) => child.pid ?? 0),
    countLeaders: async () => Math.max(...(await Promise.all(endpoints.map(countLeadersSeen)))),
    [Symbol.asyncDispose]: stop,
  };
}

async function countLeadersSeen(endpoint: string): Promise<number> {
  const signal = AbortSignal.timeout(healthDeadlineMs);
  const metrics = await (await fetch(`${endpoint}/metrics`, { signal })).text();
  return Number(/^etcd_server_leader_changes_seen_total (\S+)$/m.exec(metrics)?.[1]);
}
