/**
 * Generates the load of `locks` with our library, or with bare clients. The Go programs generate
 * the same load (peers/lockload). It takes and releases locks as fast as possible, and prints one
 * line of JSON. It is a separate process, so that its CPU time is that of the clients.
 */
import { parseArgs } from 'node:util';
import type { Latencies, PrintedFigures } from '../parts/lock-side.ts';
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
    'warm-up-ms': { type: 'string', default: '1000' },
    'duration-ms': { type: 'string', default: '5000' },
    prefix: { type: 'string', default: 'bench' },
    token: { type: 'string' },
  },
});
const durationMs = Number(values['duration-ms']);
const shared = values.mode === 'shared';
const opened = await (values.bare ? openBareClients : openStreamClients)({
  addresses: values.endpoints.split(','),
  shared,
  clients: Number(values.clients),
  connections: Number(values.connections),
  sessions: Number(values.sessions),
  prefix: values.prefix,
  token: values.token,
  scope: values.global ? 'global' : 'regional',
});

/** Each lock as its clients see it: how many believe they hold it, and its last release. */
const locks = opened.pairs.map(() => ({ holders: 0, releasedMs: 0 }));
const cpuBefore = process.cpuUsage();
const fromMs = performance.now() + Number(values['warm-up-ms']);
const toMs = fromMs + durationMs;
const pairsUs: number[] = [];
const handoversUs: number[] = [];
let pairsTotal = 0;
let violations = 0;

await Promise.all(opened.pairs.map((pair, at) => loop(pair, shared ? 0 : at)));
const { system, user } = process.cpuUsage(cpuBefore);
await opened.close();
const figures: PrintedFigures = {
  pairsPerSecond: pairsUs.length / (durationMs / 1_000),
  pair: computeLatencies(pairsUs),
  handover: shared ? computeLatencies(handoversUs) : null,
  pairsTotal,
  cpuSeconds: (user + system) / 1e6,
};
if (violations > 0) {
  console.error(`two holders at once, ${violations} times`);
  process.exit(1);
}
console.log(JSON.stringify(figures));
process.exit(0);

async function loop(pair: PairOfCalls, at: number): Promise<void> {
  const lock = locks[at] ?? { holders: 0, releasedMs: 0 };
  for (;;) {
    const beganMs = performance.now();
    if (beganMs > toMs) return;
    await pair.lock();
    const lockedMs = performance.now();
    const { releasedMs } = lock;
    lock.holders += 1;
    if (lock.holders !== 1) violations += 1;
    // If there is a second holder, this makes it visible.
    await Promise.resolve();
    lock.holders -= 1;
    lock.releasedMs = performance.now();
    await pair.unlock();
    const finishedMs = performance.now();
    pairsTotal += 1;
    if (finishedMs < fromMs || finishedMs > toMs) continue;
    pairsUs.push((finishedMs - beganMs) * 1_000);
    if (releasedMs > 0) handoversUs.push((lockedMs - releasedMs) * 1_000);
  }
}

function computeLatencies(us: readonly number[]): Latencies {
  return {
    p50Us: percentile(us, 0.5),
    p99Us: percentile(us, 0.99),
    p999Us: percentile(us, 0.999),
  };
}
