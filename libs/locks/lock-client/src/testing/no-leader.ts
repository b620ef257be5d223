import { create, toBinary } from '@bufbuild/protobuf';
import { anyPack } from '@bufbuild/protobuf/wkt';
import { Metadata, status } from '@grpc/grpc-js';
import { LockCode } from '@windlass/lock-wire';
import { StatusSchema } from '@windlass/proto/google/rpc';
import { LockErrorSchema } from '@windlass/proto/lock/v1';

/** The error of a node that knows no leader. */
export function noLeader(): Error {
  const detail = create(LockErrorSchema, { code: LockCode.Unavailable, message: 'no leader' });
  const details = [anyPack(LockErrorSchema, detail)];
  const metadata = new Metadata();
  const encoded = toBinary(StatusSchema, create(StatusSchema, { details }));
  metadata.set('grpc-status-details-bin', Buffer.from(encoded));
  return Object.assign(new Error('no leader'), { code: status.UNAVAILABLE, details: '', metadata });
}
