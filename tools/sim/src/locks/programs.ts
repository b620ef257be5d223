/**
 * The binaries that the nodes run. Each one supports the versions of the lock machine up to its
 * own. Version 2 exists only here. Its tokens increase in larger steps, so that nodes give
 * different results if they apply an entry with different versions.
 */
import {
  type Features,
  firstVersion,
  LockMachine,
  type VersionTable,
} from '@windlass/lock-machine';

export const oldProgram = 1;
export const newProgram = 2;

/** The versions that each binary supports. It exits on any other version. */
const first: readonly [number, Features] = [firstVersion, { tokenStep: 1 }];
const tables: ReadonlyMap<number, VersionTable> = new Map([
  [oldProgram, new Map([first])],
  [newProgram, new Map([first, [newProgram, { tokenStep: 3 }]])],
]);

const imagePieceBytes = 1_024;

/** The pieces of a machine's snapshot. */
export type Image = readonly Uint8Array[];

export function emptyMachine(versionMax: number): LockMachine {
  return new LockMachine(tables.get(versionMax));
}

export function readImage(image: ReturnType<LockMachine['snapshot']>): Image {
  const pieces: Uint8Array[] = [];
  for (let piece = image.next(imagePieceBytes); piece !== null;) {
    pieces.push(piece);
    piece = image.next(imagePieceBytes);
  }
  image.close();
  return pieces;
}

/** @throws Error if the binary doesn't support the version of the image */
export function restoreMachine(image: Image, versionMax: number): LockMachine {
  const restore = LockMachine.restore(tables.get(versionMax));
  for (const piece of image) restore.push(piece);
  const read = restore.finish();
  if (!read.ok) throw new Error(`a snapshot can't be read: ${JSON.stringify(read.error)}`);
  return read.value;
}
