/** Collects the output of one turn; see ReplicaOutput. */

import type { LockCode } from '@windlass/lock-wire';
import type { CallId, CallResponse, IndexedEvents, ReplicaNotice, StreamEnd } from './types.ts';

export class Outbox {
  answers: { readonly call: CallId; readonly answer: CallResponse }[] = [];
  ends: StreamEnd[] = [];
  events: IndexedEvents[] = [];
  notices: ReplicaNotice[] = [];

  answer(call: CallId, response: CallResponse): void {
    this.answers.push({ call, answer: response });
  }

  reject(call: CallId, code: LockCode, message: string, leaderAddress = ''): void {
    this.answer(call, { kind: 'refused', code, message, leaderAddress });
  }

  end(stream: number, code: LockCode, message: string, leaderAddress = ''): void {
    this.ends.push({ stream, code, message, leaderAddress });
  }

  notice(notice: ReplicaNotice): void {
    this.notices.push(notice);
  }

  /** Returns and removes everything that was collected. */
  take(): Pick<Outbox, 'answers' | 'ends' | 'events' | 'notices'> {
    const { answers, ends, events, notices } = this;
    this.answers = [];
    this.ends = [];
    this.events = [];
    this.notices = [];
    return { answers, ends, events, notices };
  }
}
