/**
 * A process that appends until it is killed, for kill.slow.test.ts. It writes the index of
 * each confirmed batch to stdout. It does this synchronously, so that no line is lost.
 */
import { writeSync } from 'node:fs';
import { argv } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { openWal } from '../open-wal.ts';
import { command, generateState, identity, snapshotAt } from './sample-data.ts';

/** The pipe doesn't block. It is full if the test hasn't read it for a moment. */
async function confirm(lastIndex: number): Promise<void> {
  for (; ; await sleep(1)) {
    try {
      writeSync(1, `${lastIndex}\n`);
      return;
    } catch (error) {
      if (!(error instanceof Error && 'code' in error && error.code === 'EAGAIN')) throw error;
    }
  }
}

const [, , folder = ''] = argv;
const result = await openWal(folder, { segmentBytes: 64 * 1_024 });
if (!result.ok) throw new Error(result.error.message);
const { wal, start, identity: found } = result.value;
if (found === null) await wal.setIdentity(identity);
let index = (start.entries.at(-1)?.index ?? start.snapshot?.index ?? 0) + 1;
let saving = Promise.resolve();
for (;;) {
  const count = 1 + (index % 5);
  const entries = Array.from({ length: count }, (_, position) =>
    command(index + position, 1, (index * 37) % 3_000),
  );
  index += count;
  await wal.append({ hardState: { term: 1, votedFor: 7, commit: index - 1 }, entries });
  await confirm(index - 1);
  if (index % 40 < 5) {
    await saving;
    const description = snapshotAt(index - 1, 1);
    if (description.index > wal.stats().snapshotIndex) {
      saving = wal
        .saveSnapshot(description, generateState(description))
        .then(() => wal.compact(description.index));
    }
  }
}
