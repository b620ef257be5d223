/**
 * The network of a process with @windlass/lock-client. Its stream and its unary calls go through
 * the simulated connections. The session log sees all frames.
 */
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import type { Random } from '@windlass/base';
import {
  type SessionStream,
  type StreamListener,
  type Transport,
  toErrorCode,
} from '@windlass/lock-client/testing';
import type { CallRequest, CallResponse, StreamEnd } from '@windlass/lock-replica';
import { close, LockCode, type SessionRequestFrame } from '@windlass/lock-wire';
import { LockService } from '@windlass/proto/lock/v1';
import type { Host } from '../world/host.ts';
import type { World } from '../world/world.ts';
import type { Connections } from './connections.ts';
import type { History } from './history.ts';
import { parseOrdinal } from './joining.ts';
import { SessionLog } from './session-log.ts';

const { closeSession, get, validate } = LockService.method;

/** The status of gRPC for a broken connection, and for a node that doesn't lead. */
const unavailable = { code: 14, details: 'unavailable' };

export type ClientDeps = {
  readonly endpoint: number;
  readonly world: World;
  readonly connections: Connections;
  readonly history: History;
  /** Ordinals at which nodes may run. The service name resolves to one of them. */
  readonly ordinals: () => readonly number[];
};

export class ClientTransport implements Transport {
  readonly log: SessionLog;
  readonly #host: Host;
  readonly #deps: ClientDeps;
  readonly #random: Random;
  /** The client has one stream at a time. */
  #stream: { readonly id: number; readonly listener: StreamListener } | null = null;
  #isOver = false;

  constructor(client: { name: string; host: Host }, deps: ClientDeps, random: Random) {
    this.log = new SessionLog(client, deps.history, deps.world);
    this.#host = client.host;
    this.#deps = deps;
    this.#random = random;
  }

  /** Simulated nodes redirect a session, and never forward it. */
  open({ address }: Parameters<Transport['open']>[0], listener: StreamListener): SessionStream {
    const { connections, endpoint } = this.#deps;
    const id = connections.open(this.#resolve(address), {
      endpoint,
      frame: (frame) => this.#reach(id, () => this.log.heard(frame, () => listener.frame(frame))),
      ended: (end) => this.#reach(id, () => notifyEnd(listener, end)),
    });
    this.#stream = { id, listener };
    const cancel = () => this.#close(id);
    const send = (frame: SessionRequestFrame) => {
      this.log.sent(frame);
      connections.send(id, frame);
    };
    return { send, cancel, giveUpConnection: cancel };
  }

  /** Nodes forward a call to the leader, once. This is simulated by a second call. */
  call(address: string, path: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const { connections, endpoint } = this.#deps;
    const decoded = decodeRequest(path, request);
    if (decoded.kind === 'operation') this.log.abandoned(decoded.sessionId);
    return new Promise((resolve, reject) => {
      const settle = (response: CallResponse | null) => {
        this.#host.run(() => {
          const bytes = response === null ? null : encodeResponse(response);
          if (this.#isOver) return;
          if (bytes === null) reject(Object.assign(new Error('no response'), unavailable));
          else resolve(bytes);
        });
      };
      const broken = () => settle(null);
      const forward = (response: CallResponse) => {
        const leader = response.kind === 'rejected' ? parseOrdinal(response.leaderAddress) : 0;
        if (leader === 0) settle(response);
        else id = connections.call(endpoint, leader, decoded, settle, broken);
      };
      let id = connections.call(endpoint, this.#resolve(address), decoded, forward, broken);
      this.#host.after(timeoutMs, () => {
        connections.cancel(id);
        broken();
      });
    });
  }

  stream(): never {
    throw new Error('the simulation has no watches');
  }

  close(): void {}

  /** Breaks the stream. */
  loseStream(): void {
    if (this.#stream === null) return;
    const { id, listener } = this.#stream;
    this.#reach(id, () => {
      this.#close(id);
      notifyEnd(listener, null);
    });
  }

  /** The process has exited. @param isLost its machine is down, so the connection isn't closed */
  end(isLost: boolean): void {
    this.#isOver = true;
    if (this.#stream !== null) this.#close(this.#stream.id, isLost);
    this.log.end();
  }

  /** The service name resolves to any node. */
  #resolve(address: string): number {
    return parseOrdinal(address) || this.#random.pick(this.#deps.ordinals());
  }

  #close(id: number, isLost = false): void {
    this.#deps.connections.close(id, isLost);
    if (this.#stream?.id === id) this.#stream = null;
  }

  /** Nothing reaches a stream that was cancelled in the meantime. */
  #reach(id: number, work: () => void): void {
    this.#host.run(() => {
      if (this.#stream?.id === id) work();
    });
  }
}

/** @param end null: the connection broke */
function notifyEnd(listener: StreamListener, end: StreamEnd | null): void {
  const { code, leaderAddress = '', message = 'the connection broke' } = end ?? {};
  listener.ended({
    code: code === undefined ? null : toErrorCode(code),
    message,
    leaderAddress,
    isRegular: code === LockCode.Ok,
    cause: undefined,
  });
}

function decodeRequest(path: string, bytes: Uint8Array): CallRequest {
  if (path.endsWith('/Get')) return { kind: 'get', key: fromBinary(get.input, bytes).key };
  if (path.endsWith('/CloseSession')) {
    const sessionId = Number(fromBinary(closeSession.input, bytes).sessionId);
    return { kind: 'operation', sessionId, operation: close({ sequence: 0 }) };
  }
  const { key, token } = fromBinary(validate.input, bytes);
  return { kind: 'validate', key, token: Number(token) };
}

/** Null if the node rejects the call. */
function encodeResponse(response: CallResponse): Uint8Array | null {
  if (response.kind === 'validity') {
    return toBinary(validate.output, create(validate.output, { valid: response.valid }));
  }
  if (response.kind === 'result') return toBinary(closeSession.output, create(closeSession.output));
  if (response.kind !== 'lock') return null;
  const holders = (response.lock?.holders ?? []).map(({ sessionId, token }) => {
    return { sessionId: BigInt(sessionId), token: BigInt(token) };
  });
  return toBinary(get.output, create(get.output, { lock: { holders } }));
}
