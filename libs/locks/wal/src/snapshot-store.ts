/**
 * The snapshots in a folder: the two newest, and at most one from a leader that isn't installed
 * yet. A file gets its final name only when it is complete and durable.
 *
 * Next: snapshot-file.ts.
 */
import { assert } from '@windlass/base';
import type { SnapshotDescription } from '@windlass/raft';
import type { FailureLatch } from './damage.ts';
import { temporarySuffix, type WalFiles } from './files.ts';
import { snapshotsRetained } from './limits.ts';
import { receivedSuffix, snapshotName } from './names.ts';
import { readSnapshotFrames, readSnapshotHeader, writeSnapshotFile } from './snapshot-file.ts';
import type { SavedSnapshot } from './types.ts';

export type StoredSnapshot = {
  readonly name: string;
  readonly description: SnapshotDescription;
  readonly stateBytes: number;
};

export type StoreSettings = {
  readonly files: WalFiles;
  readonly folder: string;
  readonly logId: Buffer;
  readonly latch: FailureLatch;
};

export class SnapshotStore {
  readonly #settings: StoreSettings;
  /** Sorted by index. */
  readonly #saved: StoredSnapshot[];
  #received: StoredSnapshot | null = null;
  #isSaving = false;
  #isReceiving = false;
  #isClosed = false;
  /** The last steps of saving a snapshot. close() waits for them. Never rejects. */
  #publishing: Promise<unknown> = Promise.resolve();

  constructor(settings: StoreSettings, saved: readonly StoredSnapshot[]) {
    this.#settings = settings;
    this.#saved = [...saved];
  }

  get newestIndex(): number {
    return this.#saved.at(-1)?.description.index ?? 0;
  }

  newest(): SavedSnapshot | null {
    const snapshot = this.#saved.at(-1);
    if (snapshot === undefined) return null;
    const { description, stateBytes } = snapshot;
    return { description, stateBytes, chunks: readChunks(this.#settings, snapshot.name) };
  }

  async save(description: SnapshotDescription, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#settings.latch.check();
    assert(!this.#isSaving, 'one snapshot is saved at a time');
    assert(description.index > this.newestIndex, 'a snapshot is newer than the previous ones');
    this.#isSaving = true;
    try {
      const name = snapshotName(description.index, description.term);
      const stateBytes = await this.#write(name + temporarySuffix, description, chunks);
      const publish = this.#publish({ name, description, stateBytes });
      this.#publishing = publish.catch(() => null);
      await publish;
    } finally {
      this.#isSaving = false;
    }
  }

  async receive(
    description: SnapshotDescription,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    assert(!this.#isReceiving, 'one snapshot is received at a time');
    this.#isReceiving = true;
    const { files, folder, latch } = this.#settings;
    try {
      await this.#forgetReceived();
      const name = snapshotName(description.index, description.term) + receivedSuffix;
      const stateBytes = await this.#write(name, description, chunks);
      await latch.guard(() => files.syncFolder(folder));
      this.#received = { name, description, stateBytes };
    } finally {
      this.#isReceiving = false;
    }
  }

  hasReceived(description: SnapshotDescription): boolean {
    const received = this.#received?.description;
    return received?.index === description.index && received.term === description.term;
  }

  /** The received snapshot is installed in the log, so it replaces all others. */
  async adoptReceived(): Promise<void> {
    const received = this.#received;
    assert(received !== null, 'a snapshot was received');
    const { files, folder } = this.#settings;
    const name = received.name.slice(0, -receivedSuffix.length);
    await files.rename(`${folder}/${received.name}`, `${folder}/${name}`);
    await files.syncFolder(folder);
    this.#received = null;
    const older = this.#saved.splice(0, this.#saved.length, { ...received, name });
    for (const each of older) await files.remove(`${folder}/${each.name}`);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#publishing;
  }

  async #forgetReceived(): Promise<void> {
    const received = this.#received;
    if (received === null) return;
    this.#received = null;
    const { files, folder, latch } = this.#settings;
    await latch.guard(() => files.remove(`${folder}/${received.name}`));
  }

  /** Writes a complete, durable file. Disk errors are permanent, errors of the source aren't. */
  async #write(
    name: string,
    description: SnapshotDescription,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<number> {
    const { files, folder, logId, latch } = this.#settings;
    latch.check();
    const requireWritable = () => {
      assert(!this.#isClosed, 'the log is open while a snapshot is written');
      latch.check();
    };
    let hasSourceFailed = false;
    async function* readSource(): AsyncGenerator<Uint8Array> {
      try {
        for await (const chunk of chunks) {
          requireWritable();
          yield chunk;
        }
      } catch (error) {
        hasSourceFailed = true;
        throw error;
      }
    }
    const path = `${folder}/${name}`;
    try {
      const file = await files.open(path, 'create');
      try {
        return await writeSnapshotFile(file, logId, description, readSource());
      } finally {
        await file.close();
      }
    } catch (error) {
      if (!hasSourceFailed) throw latch.fail(error);
      await files.remove(path);
      throw error;
    }
  }

  async #publish(snapshot: StoredSnapshot): Promise<void> {
    const { files, folder, latch } = this.#settings;
    assert(!this.#isClosed, 'the log is open while a snapshot is saved');
    await latch.guard(async () => {
      const temporary = `${folder}/${snapshot.name}${temporarySuffix}`;
      if (snapshot.description.index <= this.newestIndex) {
        // A snapshot from the leader was installed in the meantime, so this one is outdated.
        await files.remove(temporary);
        return;
      }
      await files.rename(temporary, `${folder}/${snapshot.name}`);
      await files.syncFolder(folder);
      if (snapshot.description.index <= this.newestIndex) {
        // A snapshot from the leader was installed during the rename.
        await files.remove(`${folder}/${snapshot.name}`);
        return;
      }
      this.#saved.push(snapshot);
      const obsolete = this.#saved.splice(0, Math.max(0, this.#saved.length - snapshotsRetained));
      for (const each of obsolete) await files.remove(`${folder}/${each.name}`);
    });
  }
}

/** The chunks of a file. Each iteration opens the file again. */
function readChunks(settings: StoreSettings, name: string): AsyncIterable<Uint8Array> {
  const { files, folder, logId } = settings;
  return {
    async *[Symbol.asyncIterator]() {
      await using file = await files.open(`${folder}/${name}`, 'read');
      const { framesAt, checksum } = await readSnapshotHeader(file, logId, name);
      yield* readSnapshotFrames(file, name, framesAt, checksum);
    },
  };
}
