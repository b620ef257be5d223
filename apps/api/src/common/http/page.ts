/** Pages of lists: their query and schema, and how one is read from a store. */

import { WindlassError } from '@windlass/errors';
import { type Page, type PageInput, pageBytesMax } from '@windlass/postgres';
import { type Scope, userIdBytesMax, userIdForm, userIdPattern } from '@windlass/team-model';
import { type TProperties, Type } from 'typebox';
import { type Caller, type CallerTeams, toScope } from './caller.ts';
import { type CursorBinding, cursorLengthMax, decodeCursor, encodeCursor } from './cursor.ts';
import { namespaceSchema } from './schemas/parameters.ts';
import { label, oneOf, text } from './schemas/primitives.ts';

const pageLimitMax = 200;
export const pageLimitDefault = 50;

/** Everything besides `limit` and `cursor` is a filter. */
type ListQuery = {
  readonly limit?: number;
  readonly cursor?: string;
  readonly user?: string;
  readonly namespace?: string;
  readonly team?: string;
  readonly [filter: string]: unknown;
};

/** Converts the filters for a store, which knows about namespaces but not teams. */
type Filters<Query> = Omit<Query, 'limit' | 'cursor' | 'namespace' | 'team'> & {
  readonly namespaces?: readonly string[];
};

/**
 * Reads one page, with the caller's scope and the filters of the query.
 *
 * @param list name of the list, plus anything else that its cursors depend on, such as an
 *   identifier in the path
 * @param read must end the page at about `pageBytesMax`
 * @throws WindlassError `invalid-cursor`, `cursor-filter-mismatch`, `forbidden`
 */
export async function readPage<Query extends ListQuery, Row, Item>(
  { caller, query }: { readonly caller: Caller; readonly query: Query },
  list: string,
  read: (scope: Scope, filters: Filters<Query>, page: PageInput) => Promise<Page<Row>>,
  present: (row: Row, teams: CallerTeams) => Item,
): Promise<{ items: Item[]; nextCursor: string | null }> {
  const seesOthers = caller.role !== 'user' || caller.teams.own.length > 0;
  if (query.user !== undefined && query.user !== caller.userId && !seesOthers) {
    const detail =
      'Only admins, viewers and members of teams can list the resources of other users.';
    throw new WindlassError('forbidden', detail);
  }
  const { limit = pageLimitDefault, cursor, namespace, team, ...others } = query;
  const filters = { ...others, namespace, team };
  // Includes the role, because an admin gets a different list.
  const binding = { list, userId: `${caller.role}:${caller.userId}`, filters };
  const after = cursor === undefined ? null : parsePosition(binding, cursor);
  const selected = { ...others, ...namespaceFilter(caller.teams, namespace, team) };
  const { items, next } = await read(toScope(caller), selected, { limit, after });
  return {
    items: items.map((row) => present(row, caller.teams)),
    nextCursor: next === null ? null : encodeCursor(binding, next),
  };
}

/**
 * How many of the items a page takes. It ends with the item that fills it. Only lists that aren't
 * in PostgreSQL need this, because the stores end their pages themselves.
 */
export function countFitting(items: readonly unknown[]): number {
  let bytes = 0;
  for (const [index, item] of items.entries()) {
    bytes += Buffer.byteLength(JSON.stringify(item));
    if (bytes >= pageBytesMax) return index + 1;
  }
  return items.length;
}

/** The name of a team only narrows a list. The scope decides which of its namespaces are shown. */
export function namespaceFilter(
  teams: CallerTeams,
  namespace: string | undefined,
  team: string | undefined,
): { readonly namespaces?: readonly string[] } {
  if (team === undefined) return namespace === undefined ? {} : { namespaces: [namespace] };
  const namespaces = teams.listNamespaces(team);
  return { namespaces: namespaces.filter((each) => namespace === undefined || each === namespace) };
}

function parsePosition(binding: CursorBinding, cursor: string) {
  const decoded = decodeCursor(binding, cursor);
  if (decoded.ok) return decoded.value;
  if (decoded.error === 'malformed') throw invalidCursor();
  const detail = 'The cursor was created with other filters, for another list or for another user.';
  const message = 'must be used with the same filters, list and user';
  throw new WindlassError('cursor-filter-mismatch', detail, {
    fields: [{ field: 'query.cursor', message }],
  });
}

export function invalidCursor(): WindlassError {
  return new WindlassError('invalid-cursor', 'The cursor is not from this list.', {
    fields: [{ field: 'query.cursor', message: 'must be the nextCursor of an earlier page' }],
  });
}

/** Query of a list: its filters, the page size and the cursor. Unknown parameters are errors. */
export function listQuery<FilterSchemas extends TProperties>(filters: FilterSchemas) {
  return Type.Object(
    {
      ...filters,
      limit: Type.Optional(
        Type.Integer({
          description: 'Maximum items per page. A page also ends at about 1 MiB.',
          minimum: 1,
          maximum: pageLimitMax,
          default: pageLimitDefault,
        }),
      ),
      cursor: Type.Optional(
        Type.String({
          description: '`nextCursor` of the previous page. Send the same filters.',
          minLength: 1,
          maxLength: cursorLengthMax,
        }),
      ),
    },
    { additionalProperties: false },
  );
}

export const userFilterSchema = Type.String({
  description:
    'Only resources that this user has created. Only admins, viewers and members of teams can select other users.',
  minLength: 1,
  maxLength: userIdBytesMax,
  pattern: userIdPattern,
  'x-form': userIdForm,
});

/** 127 is the maximum length of `name.namespace`. */
export const searchFilterSchema = text('Only names that contain this text, in any case.', 127);

export const shortNameFilterSchema = label(
  'Only resources with this name, in either form: web finds web and web.shop.',
);

export function healthFilterSchema<const Value extends string>(values: readonly Value[]) {
  return Type.Array(oneOf('A health status.', values), {
    description: 'Only resources with this health. Repeat the parameter for several values.',
    maxItems: values.length,
  });
}

/** A team name is a Kubernetes label value. */
export const teamFilterSchema = Type.String({
  description: 'Only resources in the namespaces of this team.',
  minLength: 1,
  maxLength: 63,
  pattern: '^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$',
  'x-form': 'letters, digits and . _ -, such as shop',
});

/** A page of a list. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type
export function pageSchema<Item>(id: string, itemName: string) {
  return Type.Unsafe<{ items: Item[]; nextCursor: string | null }>({
    $id: id,
    type: 'object',
    required: ['items', 'nextCursor'],
    properties: {
      items: { type: 'array', items: { $ref: `${itemName}#` } },
      nextCursor: {
        type: ['string', 'null'],
        description:
          'To get the next page, send this as `cursor`, with the same filters. Null on the last page.',
      },
    },
  });
}

/** The query parameters for `namespaceFilter`. */
export const namespaceQuery = {
  namespace: Type.Optional(namespaceSchema),
  team: Type.Optional(teamFilterSchema),
};
