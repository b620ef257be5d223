/** Many clients that send the same request with the same ID at once. */
import type { Random } from '@windlass/base';
import { type Fault, nothingToUndo } from '../../faults/fault.ts';
import { type Api, type ApiRequest, getField } from '../api.ts';
import { chooseCreation } from './intent.ts';
import type { AcceptedRequest, Ledger } from './ledger.ts';
import { emptySlot, type Slot, type Traffic, toAcceptedRequest } from './traffic.ts';

export type RaceOptions = {
  readonly api: Api;
  readonly ledger: Ledger;
  readonly runId: string;
  readonly users: readonly string[];
  /** Adds the new deployment to those that the users change. */
  readonly addSlot: (slot: Slot) => void;
  readonly onAccepted: (entry: AcceptedRequest) => void;
  readonly follow: Traffic['follow'];
};

const clients = 50;

export function raceFault(options: RaceOptions): Fault {
  return {
    name: 'race on one request id',
    weight: 2,
    holdMs: { min: 0, max: 0 },
    isOutage: false,
    component: null,
    inject: (context, random) => {
      options.ledger.racesRun += 1;
      const index = options.ledger.racesRun;
      context.note(`${clients} clients, deployment nemesis-${options.runId}-race-${index}`);
      // Doesn't wait, so that other faults can happen meanwhile. The ledger tracks the requests.
      options.follow((signal) => race(options, index, random, signal));
      return Promise.resolve(nothingToUndo);
    },
  };
}

async function race(
  options: RaceOptions,
  index: number,
  random: Random,
  signal: AbortSignal,
): Promise<void> {
  const { api, ledger, runId } = options;
  const userId = random.pick(options.users);
  const identifier = `nemesis-${runId}-race-${index}`;
  const mutation = chooseCreation(identifier, random);
  const key = `${runId}-race-${index}`;
  const path = '/deployments/requests/create';
  const request: ApiRequest = { userId, method: 'POST', path, key, body: mutation.body };
  ledger.pending.set(key, { identifier, operation: 'CREATE' });
  const responses = await Promise.all(
    Array.from({ length: clients }, () => api.sendWithRetries(request, signal)),
  );
  const given = responses.filter((response) => response !== null);
  const first = given.find(({ status }) => status === 202) ?? given[0];
  if (first === undefined) return;
  ledger.pending.delete(key);
  const ids = new Set(given.map(({ body }) => getField(body, 'id')));
  const accepted = given.filter(({ status }) => status === 202).length;
  const others = given.filter(({ status }) => status !== 202 && status !== 200);
  if (ids.size > 1 || accepted > 1 || others.length > 0) {
    ledger.incidents.push({
      rule: 'duplicated',
      subject: identifier,
      detail: `${clients} clients with one id got ${accepted} × 202, ${ids.size} request ids and ${others.length} other responses`,
      fields: { userId, key, ids: [...ids], others: others.slice(0, 3) },
    });
  }
  const { operation, after } = mutation;
  const entry = toAcceptedRequest(first, { userId, identifier, key, operation, after });
  if (entry === null) return;
  ledger.accepted.push(entry);
  options.onAccepted(entry);
  const { requestId } = entry;
  options.addSlot({ ...emptySlot(userId, identifier), intent: after, requestId });
}
