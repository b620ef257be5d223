import { AssertionError } from '@windlass/base';
import { describe, expect, it } from 'vitest';
import {
  nextRequestState,
  operationType,
  type RequestEvent,
  type RequestState,
} from './machine.ts';
import { Operation, RequestStatus, RequestType } from './types.ts';

/** With a limit of 2, the states include a queue with room and a full queue. */
const openRevisionsMax = 2;

const eventsByColumn: Readonly<Record<string, RequestEvent>> = {
  create: accepted(Operation.Create),
  update: accepted(Operation.Update),
  scale: accepted(Operation.Scale),
  restart: accepted(Operation.Restart),
  pause: accepted(Operation.Pause),
  resume: accepted(Operation.Resume),
  rollback: accepted(Operation.Rollback),
  replay: accepted(Operation.Replay),
  delete: accepted(Operation.Delete),
  adopt: accepted(Operation.Adopt),
  unadopt: accepted(Operation.Unadopt),
  succeeded: { kind: 'revision-succeeded' },
  failed: { kind: 'revision-failed' },
  dead: { kind: 'revision-dead-lettered' },
  reopened: { kind: 'reopened' },
  dropped: { kind: 'dead-letter-dropped' },
};

/**
 * All combinations of states and events. A state is `type open=<n>` while CREATED, otherwise `type status`. `!`
 * means an AssertionError. Other words in lower case are rejections. `changes` stands for update, scale, restart, pause,
 * resume and rollback, which must all have the same result. `ends` stands for delete and unadopt.
 */
const table = `
state          | create | adopt         | changes       | replay            | ends          | succeeded      | failed         | dead          | reopened       | dropped
none           | CREATE open=1 | CREATE open=1 | absent | absent            | absent        | !              | !              | !             | absent         | absent
CREATE open=1  | exists | CREATE open=2 | UPDATE open=2 | not-dead-lettered | DELETE open=2 | CREATE SUCCESS | CREATE FAILURE | CREATE DEAD   | already-open   | not-dead-lettered
CREATE open=2  | exists | queue-full    | queue-full    | not-dead-lettered | queue-full    | CREATE open=1  | CREATE open=1  | CREATE open=1 | already-open   | not-dead-lettered
CREATE SUCCESS | exists | CREATE open=1 | UPDATE open=1 | not-dead-lettered | DELETE open=1 | !              | !              | !             | CREATE open=1  | not-dead-lettered
CREATE FAILURE | exists | CREATE open=1 | UPDATE open=1 | not-dead-lettered | DELETE open=1 | !              | !              | !             | failed         | not-dead-lettered
CREATE DEAD    | exists | CREATE open=1 | UPDATE open=1 | CREATE open=1     | DELETE open=1 | !              | !              | !             | failed         | CREATE FAILURE
UPDATE open=1  | exists | CREATE open=2 | UPDATE open=2 | not-dead-lettered | DELETE open=2 | UPDATE SUCCESS | UPDATE FAILURE | UPDATE DEAD   | already-open   | not-dead-lettered
UPDATE open=2  | exists | queue-full    | queue-full    | not-dead-lettered | queue-full    | UPDATE open=1  | UPDATE open=1  | UPDATE open=1 | already-open   | not-dead-lettered
UPDATE SUCCESS | exists | CREATE open=1 | UPDATE open=1 | not-dead-lettered | DELETE open=1 | !              | !              | !             | UPDATE open=1  | not-dead-lettered
UPDATE FAILURE | exists | CREATE open=1 | UPDATE open=1 | not-dead-lettered | DELETE open=1 | !              | !              | !             | failed         | not-dead-lettered
UPDATE DEAD    | exists | CREATE open=1 | UPDATE open=1 | UPDATE open=1     | DELETE open=1 | !              | !              | !             | failed         | UPDATE FAILURE
DELETE open=1  | exists | deleting      | deleting      | not-dead-lettered | deleting      | DELETE SUCCESS | DELETE FAILURE | DELETE DEAD   | already-open   | not-dead-lettered
DELETE open=2  | exists | deleting      | deleting      | not-dead-lettered | deleting      | DELETE open=1  | DELETE open=1  | DELETE open=1 | already-open   | not-dead-lettered
DELETE SUCCESS | exists | deleting      | deleting      | not-dead-lettered | deleting      | !              | !              | !             | DELETE open=1  | not-dead-lettered
DELETE FAILURE | exists | CREATE open=1 | UPDATE open=1 | not-dead-lettered | DELETE open=1 | !              | !              | !             | failed         | not-dead-lettered
DELETE DEAD    | exists | CREATE open=1 | UPDATE open=1 | DELETE open=1     | DELETE open=1 | !              | !              | !             | failed         | DELETE FAILURE
`;

describe('request machine', () => {
  const rows = parseTable(table);

  it('has a row for every state and a column for every event', () => {
    expect([...rows.keys()].sort()).toEqual(allStates().map(nameState).sort());
    for (const [name, cells] of rows) {
      expect([name, ...[...cells.keys()].sort()]).toEqual([
        name,
        ...Object.keys(eventsByColumn).sort(),
      ]);
    }
    const covered = Object.values(eventsByColumn).map((event) =>
      event.kind === 'accepted' ? event.operation : event.kind,
    );
    expect(new Set(covered).size).toBe(Object.keys(eventsByColumn).length);
    expect(covered).toEqual(expect.arrayContaining(Object.values(Operation)));
  });

  for (const state of allStates()) {
    it(`has the next states of the table after ${nameState(state)}`, () => {
      const row = rows.get(nameState(state));
      for (const [column, event] of Object.entries(eventsByColumn)) {
        expect(`${column}: ${outcome(state, event)}`).toBe(`${column}: ${row?.get(column)}`);
      }
    });
  }

  it('rejects an impossible state', () => {
    const base = { type: RequestType.Create, deadLettered: false } as const;
    const impossible: readonly RequestState[] = [
      { ...base, status: RequestStatus.Created, openRevisions: 0 },
      { ...base, status: RequestStatus.Success, openRevisions: 1 },
      { ...base, status: RequestStatus.Success, openRevisions: 0, deadLettered: true },
    ];
    for (const state of impossible) {
      expect(() => nextRequestState(state, { kind: 'reopened' })).toThrow(AssertionError);
    }
  });

  it('finishes only when all accepted revisions have finished', () => {
    const created = required(nextRequestState(null, accepted(Operation.Create)));
    const queued = required(nextRequestState(created, accepted(Operation.Update)));
    const once = required(nextRequestState(queued, { kind: 'revision-dead-lettered' }));
    const twice = required(nextRequestState(once, { kind: 'revision-succeeded' }));
    expect(twice).toEqual({
      type: 'UPDATE',
      status: 'SUCCESS',
      deadLettered: false,
      openRevisions: 0,
    });
    expect(() => nextRequestState(twice, { kind: 'revision-succeeded' })).toThrow(AssertionError);
  });
});

describe('operationType', () => {
  it('maps each operation to the type of the request', () => {
    const types = Object.values(Operation).map((operation) => [
      operation,
      operationType(operation, RequestType.Delete),
    ]);
    expect(Object.fromEntries(types)).toEqual({
      CREATE: 'CREATE',
      UPDATE: 'UPDATE',
      SCALE: 'UPDATE',
      RESTART: 'UPDATE',
      PAUSE: 'UPDATE',
      RESUME: 'UPDATE',
      ROLLBACK: 'UPDATE',
      REPLAY: 'DELETE',
      DELETE: 'DELETE',
      ADOPT: 'CREATE',
      UNADOPT: 'DELETE',
    });
  });
});

function accepted(operation: Operation): RequestEvent {
  return { kind: 'accepted', operation, openRevisionsMax };
}

function allStates(): readonly (RequestState | null)[] {
  return [null, ...Object.values(RequestType).flatMap(listStates)];
}

function listStates(type: RequestType): readonly RequestState[] {
  const open = { type, status: RequestStatus.Created, deadLettered: false };
  const completed = { type, deadLettered: false, openRevisions: 0 };
  return [
    { ...open, openRevisions: 1 },
    { ...open, openRevisions: openRevisionsMax },
    { ...completed, status: RequestStatus.Success },
    { ...completed, status: RequestStatus.Failure },
    { ...completed, status: RequestStatus.Failure, deadLettered: true },
  ];
}

function nameState(state: RequestState | null): string {
  if (state === null) return 'none';
  if (state.openRevisions > 0) return `${state.type} open=${state.openRevisions}`;
  return `${state.type} ${state.deadLettered ? 'DEAD' : state.status}`;
}

function outcome(state: RequestState | null, event: RequestEvent): string {
  try {
    const moved = nextRequestState(state, event);
    return moved.ok ? nameState(moved.value) : moved.error.reason;
  } catch (error) {
    if (error instanceof AssertionError) return '!';
    throw error;
  }
}

function required(result: ReturnType<typeof nextRequestState>): RequestState {
  if (!result.ok) throw new Error(`rejected: ${result.error.reason}`);
  return result.value;
}

function parseTable(text: string): Map<string, Map<string, string>> {
  const [header = [], ...lines] = text
    .trim()
    .split('\n')
    .map((line) => line.split('|').map((cell) => cell.trim()));
  const changes = ['update', 'scale', 'restart', 'pause', 'resume', 'rollback'];
  return new Map(
    lines.map((cells) => [
      cells[0] ?? '',
      new Map(
        header.slice(1).flatMap((column, index) => {
          const cell = cells[index + 1] ?? '';
          const columns = { changes, ends: ['delete', 'unadopt'] }[column] ?? [column];
          return columns.map((name) => [name, cell] as const);
        }),
      ),
    ]),
  );
}
