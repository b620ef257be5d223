/**
 * Errors of the log. Damage is found when a folder is opened (returned by openWal), or when a
 * snapshot is read (thrown by its chunks). After a failed write or sync, all calls throw the same
 * WalFailedError.
 */
import { getErrorMessage } from '@windlass/base';

export const WalDamageKind = {
  /** A process has already opened the folder. Nothing is damaged. */
  InUse: 'in-use',
  /** Written by a newer version. Nothing is damaged. */
  NewerVersion: 'newer-version',
  /** A record that was durable is missing, or has a wrong checksum. */
  DamagedRecord: 'damaged-record',
  /** The header of a used segment is damaged. */
  DamagedSegment: 'damaged-segment',
  MissingSegment: 'missing-segment',
  /** The segment has the file name of another one: the file was copied or renamed. */
  MisplacedSegment: 'misplaced-segment',
  /** The file is shorter or longer than when it was created. */
  WrongSize: 'wrong-size',
  /** The file belongs to another node. */
  ForeignFile: 'foreign-file',
  DamagedSnapshot: 'damaged-snapshot',
  /** No snapshot ends where the log begins. */
  MissingSnapshot: 'missing-snapshot',
  DamagedIdentity: 'damaged-identity',
  MissingIdentity: 'missing-identity',
  DamagedMark: 'damaged-mark',
  MissingMark: 'missing-mark',
  /** All checksums are correct, but the content is contradictory. */
  Inconsistent: 'inconsistent',
  /** The disk returns a read error (EIO). */
  Unreadable: 'unreadable',
} as const;
export type WalDamageKind = (typeof WalDamageKind)[keyof typeof WalDamageKind];

export type WalDamage = {
  readonly kind: WalDamageKind;
  /** Name of the file in the folder. */
  readonly file: string;
  /** Position of the damage in the file, in bytes. */
  readonly offset: number;
  readonly message: string;
  /** What the operator should do. */
  readonly advice: string;
};

const rejoin =
  'Stop this node. If you want to find the cause, keep a copy of its data folder. Empty the folder ' +
  'and start the node again: it joins the cluster as a new member. Do this with one node at a ' +
  'time, and only while a majority of the other nodes is healthy.';

export function createDamage(
  kind: WalDamageKind,
  file: string,
  offset: number,
  message: string,
): WalDamage {
  return { kind, file, offset, message, advice: getAdvice(kind) };
}

/** Thrown inside this library, and by the chunks of a snapshot that was damaged after the start. */
export class WalDamagedError extends Error {
  override readonly name = 'WalDamagedError';
  readonly damage: WalDamage;

  constructor(damage: WalDamage) {
    super(`${damage.file} at ${damage.offset}: ${damage.message}. ${damage.advice}`);
    this.damage = damage;
  }
}

export function createDamageError(
  kind: WalDamageKind,
  file: string,
  offset: number,
  message: string,
): WalDamagedError {
  return new WalDamagedError(createDamage(kind, file, offset, message));
}

/** A write or sync failed. The state of the disk is unknown, so nothing is retried. */
export class WalFailedError extends Error {
  override readonly name = 'WalFailedError';

  constructor(cause: unknown) {
    super(`the log can't be written: ${getErrorMessage(cause)}`, {
      cause,
    });
  }
}

/** There is one for each open log. After the first failure, all calls throw the same error. */
export class FailureLatch {
  #error: WalFailedError | null = null;
  readonly #onFailure: (error: WalFailedError) => void;

  constructor(onFailure: (error: WalFailedError) => void) {
    this.#onFailure = onFailure;
  }

  get error(): WalFailedError | null {
    return this.#error;
  }

  fail(cause: unknown): WalFailedError {
    if (this.#error === null) {
      this.#error = cause instanceof WalFailedError ? cause : new WalFailedError(cause);
      this.#onFailure(this.#error);
    }
    return this.#error;
  }

  /** Throws the first failure, if there was one. */
  check(): void {
    if (this.#error !== null) throw this.#error;
  }

  /** Runs `work`. Any error is permanent. */
  async guard<Value>(work: () => Promise<Value>): Promise<Value> {
    this.check();
    try {
      return await work();
    } catch (error) {
      throw this.fail(error);
    }
  }
}

function getAdvice(kind: WalDamageKind): string {
  switch (kind) {
    case WalDamageKind.InUse:
      return 'Stop the other process. Each node needs its own folder.';
    case WalDamageKind.NewerVersion:
      return 'Run the version that wrote the folder, or a newer one.';
    case WalDamageKind.ForeignFile:
    case WalDamageKind.MisplacedSegment:
      return `Files in this folder were copied or renamed. Restore them as they were. If you can't: ${rejoin}`;
    default:
      return rejoin;
  }
}
