/**
 * The users. Each one has some deployments, which are created, changed and deleted at a steady
 * rate. Changes of one deployment are sent one after the other, so that their order is known.
 * Different deployments change in parallel.
 */
import type { Random } from '@windlass/base';
import { type Api, type ApiRequest, type ApiResponse, getField } from '../api.ts';
import { chooseChange, chooseCreation, type Intent, type Mutation } from './intent.ts';
import { type AcceptedRequest, countRejection, type Ledger } from './ledger.ts';

export type Slot = {
  readonly userId: string;
  readonly identifier: string;
  busy: boolean;
  /** Null if it doesn't exist, or if its deletion was requested. */
  intent: Intent | null;
  requestId: string | null;
};

export type Traffic = {
  /** All slots, including those of races. */
  readonly slots: Slot[];
  readonly start: () => void;
  /** Sends a request for every free slot at once. */
  readonly burst: () => void;
  /** Starts nothing new. Resolves when all requests have a response, or after the deadline. */
  readonly stop: (deadlineMs: number) => Promise<void>;
  /** Sends a request for a slot that isn't in use, and records the response. */
  readonly send: (slot: Slot, mutation: Mutation) => Promise<void>;
  /** Runs requests that `stop` waits for. Their signal aborts at its deadline. */
  readonly follow: (work: (signal: AbortSignal) => Promise<void>) => void;
};

export type TrafficOptions = {
  readonly api: Api;
  readonly ledger: Ledger;
  readonly runId: string;
  readonly users: readonly string[];
  readonly slotsPerUser: number;
  /** Requests per second, for all users together. */
  readonly ratePerSecond: number;
  readonly random: Random;
  readonly onAccepted: (accepted: AcceptedRequest) => void;
};

/** Limits the requests in flight, because all of them wait during an outage. */
const inFlightMax = 64;
/** Rejections that valid requests can get, because deletions take some time. */
const expectedRejections: ReadonlySet<string> = new Set([
  'identifier-taken',
  'deletion-in-progress',
  'queue-full',
]);

export function createTraffic(options: TrafficOptions): Traffic {
  const { users, slotsPerUser, runId, random, ratePerSecond } = options;
  const slots: Slot[] = users.flatMap((userId, user) =>
    Array.from({ length: slotsPerUser }, (_unused, index) =>
      emptySlot(userId, `nemesis-${runId}-${user}-${index}`),
    ),
  );
  const inFlight = new Set<Promise<void>>();
  const stopping = new AbortController();
  let nextKey = 0;
  let timer: NodeJS.Timeout | null = null;

  const send = async (slot: Slot, mutation: Mutation) => {
    nextKey += 1;
    const request = buildRequest(slot, mutation, `${runId}-${nextKey}`);
    await sendMutation(options, slot, mutation, request, stopping.signal);
  };
  const follow = (work: (signal: AbortSignal) => Promise<void>) => {
    const done = work(stopping.signal).finally(() => inFlight.delete(done));
    inFlight.add(done);
  };
  const mutate = (slot: Slot) => {
    if (slot.busy || inFlight.size >= inFlightMax) return;
    slot.busy = true;
    const mutation =
      slot.intent === null
        ? chooseCreation(slot.identifier, random)
        : chooseChange(slot.intent, random);
    follow(() => send(slot, mutation).finally(() => void (slot.busy = false)));
  };
  const tick = () => {
    const meanMs = 1_000 / ratePerSecond;
    timer = setTimeout(tick, meanMs * (0.5 + random.next()));
    mutate(random.pick(slots));
  };
  return {
    slots,
    start: tick,
    burst: () => {
      for (const slot of slots) mutate(slot);
    },
    stop: async (deadlineMs) => {
      if (timer !== null) clearTimeout(timer);
      const deadline = setTimeout(() => stopping.abort(), deadlineMs);
      await Promise.all(inFlight);
      clearTimeout(deadline);
    },
    send,
    follow,
  };
}

export function emptySlot(userId: string, identifier: string): Slot {
  return { userId, identifier, busy: false, intent: null, requestId: null };
}

function buildRequest(slot: Slot, mutation: Mutation, key: string): ApiRequest {
  const { userId, identifier, requestId } = slot;
  const requests = '/deployments/requests';
  const request = (method: ApiRequest['method'], path: string): ApiRequest => {
    return { userId, method, path, key, body: mutation.body };
  };
  switch (mutation.operation) {
    case 'CREATE':
      return request('POST', `${requests}/create`);
    case 'UPDATE':
      return request('PATCH', `${requests}/${requestId}`);
    case 'DELETE':
      return request('DELETE', `${requests}/${requestId}`);
    case 'SCALE':
    case 'PAUSE':
    case 'RESUME':
      return request('POST', `/deployments/${identifier}/${mutation.operation.toLowerCase()}`);
    default:
      return mutation.operation satisfies never;
  }
}

async function sendMutation(
  { api, ledger, onAccepted }: TrafficOptions,
  slot: Slot,
  mutation: Mutation,
  request: ApiRequest,
  signal: AbortSignal,
): Promise<void> {
  const { identifier, userId } = slot;
  const { operation, after } = mutation;
  const key = request.key ?? '';
  const startedMs = performance.now();
  ledger.pending.set(key, { identifier, operation });
  const response = await api.sendWithRetries(request, signal);
  if (response === null) return;
  ledger.pending.delete(key);
  ledger.slowestResponseMs = Math.max(ledger.slowestResponseMs, performance.now() - startedMs);
  if (response.attempts > 1) ledger.retriedRequests += 1;
  const accepted = toAcceptedRequest(response, { userId, identifier, key, operation, after });
  if (accepted !== null) {
    ledger.accepted.push(accepted);
    slot.intent = after;
    slot.requestId = accepted.requestId;
    onAccepted(accepted);
    return;
  }
  const code = String(getField(response.body, 'code'));
  const isCreation = operation === 'CREATE';
  // A creation can conflict with a deletion in progress. A change can only find the queue full.
  if (expectedRejections.has(code) && (isCreation || code === 'queue-full')) {
    countRejection(ledger, code);
    return;
  }
  ledger.incidents.push({
    rule: 'unexpected-answer',
    subject: identifier,
    detail: `${operation} returned ${response.status} ${code} after ${response.attempts} attempts`,
    fields: { userId, key, body: response.body },
  });
}

/** Null if the request wasn't accepted. */
export function toAcceptedRequest(
  { status, body }: ApiResponse,
  mutation: Pick<AcceptedRequest, 'userId' | 'identifier' | 'key' | 'operation' | 'after'>,
): AcceptedRequest | null {
  if (status !== 202 && status !== 200) return null;
  const requestId = String(getField(body, 'id'));
  return { ...mutation, status, requestId, revision: Number(getField(body, 'revision')) };
}
