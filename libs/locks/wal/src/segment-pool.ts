/**
 * Preallocates segments before they are needed. They are filled with zeros, synced, and have the
 * next number. So starting one costs an append no extra time. Segments that compaction no longer
 * needs get the next number and are reused. Their old records have lower sequences.
 *
 * File names change one at a time. Each change is durable before the next one.
 */
import { assert } from '@windlass/base';
import type { FailureLatch } from './damage.ts';
import { syncData, temporarySuffix, type WalFile, type WalFiles, writeAt } from './files.ts';
import { backgroundSyncBytes, fillChunkBytes } from './limits.ts';
import { segmentName } from './names.ts';
import { hasCode } from './system-error.ts';

export type PoolSettings = {
  readonly files: WalFiles;
  readonly folder: string;
  readonly segmentBytes: number;
  readonly spareSegmentsMax: number;
  readonly latch: FailureLatch;
};

export class SegmentPool {
  readonly #settings: PoolSettings;
  /** Prepared segments, sorted. The first one follows the segment in use. */
  readonly #spares: number[];
  /** Highest number of a segment file. */
  #highest: number;
  #closing = false;
  /** The pending changes of file names. Never rejects. */
  #changes: Promise<unknown> = Promise.resolve();
  /** The segment that is being created. */
  #creation: Promise<void> | null = null;

  constructor(settings: PoolSettings, lastInUse: number, spares: readonly number[]) {
    this.#settings = settings;
    this.#spares = [...spares];
    this.#highest = spares.at(-1) ?? lastInUse;
  }

  get spareCount(): number {
    return this.#spares.length;
  }

  /** Creates a segment in the background, if there is none. */
  prepare(): void {
    if (this.#spares.length > 0 || this.#creation !== null || this.#closing) return;
    this.create().catch((error: unknown) => {
      // Compaction may return a segment in time. An append that needs one retries.
      if (!isDiskFull(error)) this.#settings.latch.fail(error);
    });
  }

  /** Creates a segment, if there is none. */
  create(): Promise<void> {
    this.#creation ??= this.#enqueue(() => this.#makeSegment()).finally(() => {
      this.#creation = null;
    });
    return this.#creation;
  }

  /** Returns the number of the next segment. Waits only if appends are faster than the disk. */
  async take(): Promise<number> {
    if (this.#spares.length === 0) {
      await this.create().catch((error: unknown) => {
        if (!isDiskFull(error)) throw error;
        // Compaction may be about to return a segment. So make one last attempt after it.
        return this.create();
      });
    }
    const number = this.#spares.shift();
    assert(number !== undefined, 'there is a segment');
    this.prepare();
    return number;
  }

  /** Reuses old segments. Removes them if there are enough, or if their size differs. */
  recycle(segments: readonly { number: number; fileBytes: number }[]): Promise<void> {
    return this.#enqueue(async () => {
      for (const { number, fileBytes } of segments) await this.#returnToPool(number, fileBytes);
    });
  }

  async close(): Promise<void> {
    this.#closing = true;
    await this.#changes;
  }

  #enqueue(change: () => Promise<void>): Promise<void> {
    const done = this.#changes.then(change);
    this.#changes = done.catch(() => null);
    return done;
  }

  async #returnToPool(number: number, fileBytes: number): Promise<void> {
    const { files, folder, segmentBytes, spareSegmentsMax } = this.#settings;
    const path = `${folder}/${segmentName(number)}`;
    if (fileBytes !== segmentBytes || this.#spares.length >= spareSegmentsMax) {
      await files.remove(path);
      await files.syncFolder(folder);
      return;
    }
    const next = this.#highest + 1;
    await files.rename(path, `${folder}/${segmentName(next)}`);
    await files.syncFolder(folder);
    this.#add(next);
  }

  async #makeSegment(): Promise<void> {
    if (this.#spares.length > 0 || this.#closing) return;
    const { files, folder } = this.#settings;
    const next = this.#highest + 1;
    const path = `${folder}/${segmentName(next)}`;
    const temporary = path + temporarySuffix;
    const file = await files.open(temporary, 'create');
    let isWhole = false;
    try {
      isWhole = await this.#fill(file);
    } finally {
      await file.close();
      if (!isWhole) await files.remove(temporary);
    }
    if (!isWhole) return;
    await files.rename(temporary, path);
    await files.syncFolder(folder);
    this.#add(next);
  }

  /** Writes and syncs zeros. Returns false if the log was closed in the meantime. */
  async #fill(file: WalFile): Promise<boolean> {
    const { segmentBytes } = this.#settings;
    const zeroes = Buffer.alloc(Math.min(fillChunkBytes, segmentBytes));
    for (let at = 0; at < segmentBytes; at += zeroes.length) {
      if (this.#closing) return false;
      await writeAt(file, zeroes.subarray(0, Math.min(zeroes.length, segmentBytes - at)), at);
      if ((at + zeroes.length) % backgroundSyncBytes === 0) await syncData(file);
    }
    await syncData(file);
    return true;
  }

  #add(number: number): void {
    this.#highest = number;
    this.#spares.push(number);
  }
}

function isDiskFull(error: unknown): boolean {
  return hasCode(error, 'ENOSPC', 'EDQUOT');
}
