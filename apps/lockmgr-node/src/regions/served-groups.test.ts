import { PassThrough } from 'node:stream';
import { Metadata } from '@grpc/grpc-js';
import { required } from '@windlass/base';
import type { ServedService } from '@windlass/grpc';
import { encodeSessionRequest, LockScope } from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import { expect, it } from 'vitest';
import type { ByteStream } from '../services/relay.ts';
import { routeToGroups } from './served-groups.ts';

type Handler = (stream: ByteStream) => void;

function createService(session: Handler): ServedService {
  return { service: LockService, definition: {}, implementation: () => ({ session }) };
}

function hello(scope: LockScope): Buffer {
  const greeting = { sessionId: 0, ttlMs: 0, clientName: '', scope };
  const frame = { hello: greeting, operations: [], frame: 1 };
  return Buffer.from(encodeSessionRequest(frame));
}

it.each([
  [LockScope.Regional, 'regional'],
  [LockScope.Global, 'global'],
])(
  'passes on the first frame of a session with scope %i, even if it is read later',
  async (scope, group) => {
    const read: (readonly [group: string, frame: Buffer])[] = [];
    const served = routeToGroups(
      createService((stream) => {
        stream.on('data', (frame: Buffer) => read.push(['regional', frame]));
      }),
      createService((stream) => {
        // There is no leader yet.
        stream.pause();
        setImmediate(() => {
          stream.on('data', (frame: Buffer) => read.push(['global', frame]));
          stream.resume();
        });
      }),
    );
    const unused = () => undefined as never;
    const session = required(served.implementation(unused(), unused())['session'], 'the handler');
    const stream = Object.assign(new PassThrough({ objectMode: true }), {
      metadata: new Metadata(),
    });
    Reflect.apply(session, null, [stream]);
    const first = hello(scope);
    stream.write(first);
    await expect.poll(() => read).toEqual([[group, first]]);
    stream.destroy();
  },
);
