/**
 * Generates the load of `locks` with our library, or with bare clients. The Go programs generate
 * the same load (peers/lockload). It takes and releases locks as fast as possible, and prints a
 * line per turn. It is a separate process, so that its CPU time is that of the clients.
 */
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import type { PrintedFigures } from '../parts/lock-side.ts';
import { percentile } from '../parts/statistics.ts';
import { openBareClients } from './bare-clients.ts';
import { openStreamClients, type PairOfCalls } from './stream-clients.ts';

const { values } = parseArgs({
  options: {
    /** For nodes without locks (bare-node.ts). */
    bare: { type: 'boolean', default: false },
    /** Uses locks that are valid in all regions. */
    global: { type: 'boolean', default: false },
    endpoints: { type: 'string', default: '' },
    mode: { type: 'string', default: 'own' },
    clients: { type: 'string', default: '1' },
    connections: { type: 'string', default: '1' },
    sessions: { type: 'string', default: '1' },
    prefix: { type: 'string', default: 'bench' },
  },
});
const tokenFile = process.env['LOCKS_TOKEN_FILE'];
const shared = values.mode === 'shared';
const opened = await (values.bare ? openBareClients : openStreamClients)({
  addresses: values.endpoints.split(','),
  shared,
  clients: Number(values.clients),
  connections: Number(values.connections),
  sessions: Number(values.sessions),
  prefix: values.prefix,
  token: tokenFile ? readFileSync(tokenFile, 'utf8') : undefined,
  scope: values.global ? 'global' : 'regional',
});

/** The locks that a client believes it holds. */
const held = new Set<number>();

for await (const line of createInterface(process.stdin)) {
  const startedMs = performance.now();
  const toMs = startedMs + Number(line);
  const timesUs = (
    await Promise.all(opened.pairs.map((pair, at) => loop(pair, shared ? 0 : at, toMs)))
  ).flat();
  const figures: PrintedFigures = {
    pairs: timesUs.length,
    seconds: (performance.now() - startedMs) / 1_000,
    p50Us: percentile(timesUs, 0.5),
    p99Us: percentile(timesUs, 0.99),
  };
  console.log(JSON.stringify(figures));
}
await opened.close();
process.exit(0);

async function loop(pair: PairOfCalls, lock: number, toMs: number): Promise<number[]> {
  const timesUs: number[] = [];
  for (let beganMs = performance.now(); beganMs < toMs; beganMs = performance.now()) {
    await pair.lock();
    if (held.has(lock)) throw new Error('two holders at once');
    held.add(lock);
    // If there is a second holder, this makes it visible.
    await Promise.resolve();
    held.delete(lock);
    await pair.unlock();
    timesUs.push((performance.now() - beganMs) * 1_000);
  }
  return timesUs;
}
