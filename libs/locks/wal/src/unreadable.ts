/** Reports a read error of the disk (EIO) as damage, with the file and the position. */
import { basename } from 'node:path';
import { createDamageError, WalDamageKind } from './damage.ts';
import type { WalFile, WalFiles } from './files.ts';
import { hasCode } from './system-error.ts';

/** Like `files`, but reads that fail with EIO throw WalDamagedError. */
export function withReadErrors(files: WalFiles): WalFiles {
  return {
    ...files,
    open: async (path, mode) => withNamedReads(await files.open(path, mode), basename(path)),
  };
}

function withNamedReads(file: WalFile, name: string): WalFile {
  return {
    ...file,
    read: async (into, position) => {
      try {
        return await file.read(into, position);
      } catch (error) {
        if (!hasCode(error, 'EIO')) throw error;
        const message = "can't be read (EIO)";
        throw createDamageError(WalDamageKind.Unreadable, name, position, message);
      }
    },
  };
}
