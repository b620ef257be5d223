/**
 * Writes to the log in a folder, and prints the initial state and the result as JSON.
 *
 * - `append` adds entries until a write fails.
 * - `snapshot <entries> <chunks>` adds entries, and then a snapshot with chunks of 100 kB.
 */
import { readdir } from 'node:fs/promises';
import { assert } from '@windlass/base';
import type { Entry } from '@windlass/raft';
import { openWal, type Wal } from '@windlass/wal';

const segmentBytes = 256 * 1024;

/** More than fits on any of the disks. If this is reached, there is a bug. */
const entriesMax = 20_000;

const [folder = '', what = 'append', entries = '1', chunks = '1'] = process.argv.slice(2);
const opened = await openWal(folder, { segmentBytes });
assert(opened.ok, 'the log opens');
const { wal, identity, start } = opened.value;
const unfinished = (await readdir(folder)).filter((name) => /^snapshot-.*\.tmp$/.test(name));
const snapshot = start.snapshot?.index ?? 0;
let last = start.entries.at(-1)?.index ?? snapshot;
if (identity === null) {
  await wal.setIdentity({ clusterId: 1, nodeId: 1, name: 'a', attributes: {} });
}
const problem = await (what === 'append' ? append(wal, entriesMax) : saveSnapshot(wal)).then(
  () => '',
  String,
);
const result = { opened: start.entries.length, snapshot, unfinished, last, problem };
process.stdout.write(JSON.stringify(result));
await wal.close();

async function append(log: Wal, count: number): Promise<void> {
  for (let written = 0; written < count; written += 1) {
    const entry: Entry = { index: last + 1, term: 1, kind: 1, data: new Uint8Array(4_000) };
    await log.append({ hardState: { term: 1, votedFor: 1, commit: last }, entries: [entry] });
    last += 1;
  }
}

async function saveSnapshot(log: Wal): Promise<void> {
  await append(log, Number(entries));
  const configuration = { voters: [1], outgoing: [], learners: [], members: [] };
  await log.saveSnapshot({ index: last, term: 1, configuration }, generateChunks(Number(chunks)));
}

async function* generateChunks(count: number): AsyncGenerator<Uint8Array> {
  for (let chunk = 0; chunk < count; chunk += 1) {
    await Promise.resolve();
    yield new Uint8Array(100_000);
  }
}
