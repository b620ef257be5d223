/** Collects the output of one turn; see ReplicaOutput. */
import type { LockCode } from '@windlass/lock-wire';
import type { CallId, CallResponse, IndexedEvents, ReplicaNotice, ReplicaOutput } from './types.ts';

type Field = 'responses' | 'ends' | 'events' | 'notices';

export class Outbox {
  #output = createOutput();

  respond(call: CallId, response: CallResponse): void {
    this.#output.responses.push({ call, response });
  }

  reject(call: CallId, code: LockCode, message: string, leaderAddress = ''): void {
    this.respond(call, { kind: 'rejected', code, message, leaderAddress });
  }

  end(stream: number, code: LockCode, message: string, leaderAddress = ''): void {
    this.#output.ends.push({ stream, code, message, leaderAddress });
  }

  publish(events: IndexedEvents): void {
    this.#output.events.push(events);
  }

  notice(notice: ReplicaNotice): void {
    this.#output.notices.push(notice);
  }

  take(): Pick<ReplicaOutput, Field> {
    const output = this.#output;
    this.#output = createOutput();
    return output;
  }
}

function createOutput(): { readonly [Name in Field]: ReplicaOutput[Name][number][] } {
  return { responses: [], ends: [], events: [], notices: [] };
}
