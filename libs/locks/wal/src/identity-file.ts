/**
 * The identity of this node. After the common header (framed-file.ts): length of the text (4), 0
 * (4), and the text as JSON. The header's checksum covers everything.
 */

import { isObject } from '@windlass/base';
import { createDamageError, WalDamageKind } from './damage.ts';
import { readWhole, replaceFile, type WalFiles } from './files.ts';
import { checkOrigin, encodeJsonHeader, isSealed, textAt } from './framed-file.ts';
import { identityName } from './names.ts';
import type { Identity } from './types.ts';

const magic = 'WLIDENTY';

export async function writeIdentity(
  files: WalFiles,
  folder: string,
  identity: Identity,
  logId: Buffer,
): Promise<void> {
  const { clusterId, nodeId, name, attributes } = identity;
  const bytes = encodeJsonHeader(magic, logId, { clusterId, nodeId, name, attributes });
  await replaceFile(files, folder, identityName, bytes);
}

/** Throws WalDamagedError. */
export async function readIdentity(
  files: WalFiles,
  folder: string,
  logId: Buffer,
): Promise<Identity> {
  const bytes = await readWhole(files, `${folder}/${identityName}`);
  if (bytes.length < textAt || !isSealed(bytes, magic, bytes.length)) {
    const message = 'its checksum is wrong';
    throw createDamageError(WalDamageKind.DamagedIdentity, identityName, 0, message);
  }
  checkOrigin(bytes, logId, identityName);
  const identity: unknown = JSON.parse(bytes.toString('utf8', textAt));
  if (!isIdentity(identity)) {
    const message = 'has no valid identity';
    throw createDamageError(WalDamageKind.Inconsistent, identityName, textAt, message);
  }
  return identity;
}

function isIdentity(value: unknown): value is Identity {
  return (
    isObject(value) &&
    Number.isSafeInteger(value['clusterId']) &&
    Number.isSafeInteger(value['nodeId']) &&
    typeof value['name'] === 'string' &&
    isObject(value['attributes']) &&
    Object.values(value['attributes']).every((each) => typeof each === 'string')
  );
}
