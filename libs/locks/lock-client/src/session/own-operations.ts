/** Operations that the session needs for itself. Their results are ignored. */
import { LockMode, OperationKind } from '@windlass/lock-wire';
import { SessionOperation } from './session-operation.ts';

const noMetadata = new Uint8Array(0);

const nothing = {
  key: '',
  mode: LockMode.Exclusive,
  permits: 0,
  limit: 0,
  token: 0,
  metadata: noMetadata,
  waitEndMs: 0,
} as const;

abstract class InternalOperation extends SessionOperation {
  override completed(): void {}
  override failed(): void {}
}

/** Cancels an acquire, whether it was granted or not. */
export class CancelOperation extends InternalOperation {
  constructor(acquireSequence: number) {
    super({ ...nothing, kind: OperationKind.Cancel, token: acquireSequence });
  }
}

/** Ends the session. */
export class CloseOperation extends InternalOperation {
  constructor() {
    super({ ...nothing, kind: OperationKind.Close });
  }
}
