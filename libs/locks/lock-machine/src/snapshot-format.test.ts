import { acquire, LockMode, release } from '@windlass/lock-wire';
import { expect, it } from 'vitest';
import {
  MachineDriver,
  restoreFrom,
  snapshotPieces,
  stateText,
  toCommand,
} from './testing/machine-driver.ts';

/** Other nodes, older versions and backups use the same bytes. */
it('the bytes of a snapshot stay the same', () => {
  const driver = new MachineDriver();
  driver.open(1, 300);
  const metadata = new Uint8Array([0, 127, 128, 255]);
  const { Semaphore, Shared } = LockMode;
  driver.apply(
    toCommand(1, acquire({ sequence: 1, key: 'a', metadata })),
    toCommand(1, acquire({ sequence: 2, key: 'ä🔒'.repeat(25) })),
    toCommand(1, acquire({ sequence: 3, key: 'k'.repeat(200), mode: Shared })),
    toCommand(1, release({ sequence: 2 ** 51, key: 'missing', token: 2 ** 40 })),
    toCommand(300, acquire({ sequence: 1, key: 'a', waitMs: 1_000, metadata })),
    toCommand(300, acquire({ sequence: 2, key: 's', mode: Semaphore, permits: 2, limit: 70_000 })),
  );
  const pieces = snapshotPieces(driver.machine, 1);
  expect(pieces.map((piece) => Buffer.from(piece).toString('hex'))).toEqual([
    '21010e77696e646c6173732d6c6f636b730102040101a08d0680897a904e8827904e',
    '190201b0ea0108636c69656e742d31000280808080808080040021030101000101010002000202010003000302010080808080808080040500000000',
    '1502ac02b0ea010a636c69656e742d333030000202000903ac02020004030100',
    `d40104c801${'6b'.repeat(200)}010200020303000100`,
    '10040161010100010101000104007f80ff',
    '0f050161ac02010101000004007f80ff',
    `a201049601${'c3a4f09f9492'.repeat(25)}010100020202000100`,
    '0f040173ac0203f0a204030402020100',
    '08060204017c2d1aaf',
  ]);
  expect(stateText(restoreFrom(pieces))).toBe(stateText(driver.machine));
});
