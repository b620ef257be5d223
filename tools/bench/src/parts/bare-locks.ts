/**
 * The `bare` side of `locks`: three grpc-js processes, each with a log, but without locks. The
 * difference to the other sides is the cost of our code.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { temporaryFolder } from '@windlass/testkit';
import { type LockServers } from './lock-side.ts';
import { chartEnv } from './windlass-locks.ts';

const nodeProgram = resolve(import.meta.dirname, '../load/bare-node.ts');

/** Without followers, the node responds at once: an empty handler. */
export async function startBareNodes(hasFollowers = true): Promise<LockServers> {
  const folder = temporaryFolder();
  const nodes: ChildProcess[] = [];
  const start = async (followers: readonly string[]): Promise<string> => {
    const node = fork(nodeProgram, [join(folder.path, `log-${nodes.length}`), ...followers], {
      env: { ...process.env, ...chartEnv },
    });
    nodes.push(node);
    return `127.0.0.1:${await receiveNumber(node)}`;
  };
  const followers = hasFollowers ? [await start([]), await start([])] : [];
  const leader = await start(followers);
  return {
    endpoints: [leader],
    pids: () => nodes.map(({ pid = 0 }) => pid),
    [Symbol.asyncDispose]: async () => {
      const exited = nodes.map((node) => once(node, 'exit'));
      for (const node of nodes) node.disconnect();
      await Promise.all(exited);
      folder.remove();
    },
  };
}

/** The next number that the node sends. Rejects if the node exits first. */
function receiveNumber(node: ChildProcess): Promise<number> {
  return new Promise((resolve, reject) => {
    const exited = () => reject(new Error('a bare node has exited'));
    node.once('exit', exited);
    node.once('message', (value) => {
      node.off('exit', exited);
      resolve(Number(value));
    });
  });
}
