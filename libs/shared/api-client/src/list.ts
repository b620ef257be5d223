/** Yields the items of a list one by one, and fetches each page on demand. */
import { bodyOf, type CallPaths, type Calls, type FetchResult } from './calls.ts';

type Page<Item> = { readonly items: readonly Item[]; readonly nextCursor: string | null };

type Get<Path extends keyof CallPaths> = CallPaths[Path] extends { get: infer Operation }
  ? Operation
  : never;

type ResponsePage<Path extends keyof CallPaths> =
  Get<Path> extends { responses: { 200: { content: { 'application/json': infer Body } } } }
    ? Body
    : never;

/** Paths that return a list. */
export type ListPath = {
  [Path in keyof CallPaths]: [ResponsePage<Path>] extends [never]
    ? never
    : ResponsePage<Path> extends Page<unknown>
      ? Path
      : never;
}[keyof CallPaths];

export type ListItem<Path extends ListPath> =
  ResponsePage<Path> extends Page<infer Item> ? Item : never;

type ListQuery<Path extends ListPath> =
  Get<Path> extends { parameters: { query?: infer Query } }
    ? Omit<NonNullable<Query>, 'cursor'>
    : never;

export type ListOptions<Path extends ListPath> = {
  /** Filters, and `limit`: the number of items per page. */
  readonly query?: ListQuery<Path>;
  readonly signal?: AbortSignal;
} & (Get<Path> extends { parameters: { path: infer PathParameters } }
  ? { readonly path: PathParameters }
  : { readonly path?: never });

/** Options aren't necessary if the path has no parameter. */
export type ListArguments<Path extends ListPath> =
  {} extends ListOptions<Path> ? [options?: ListOptions<Path>] : [options: ListOptions<Path>];

type GetPage = (
  path: ListPath,
  init: { readonly params: object; readonly signal?: AbortSignal },
) => Promise<FetchResult<Page<unknown>>>;

/** @throws ApiProblem, ApiUnreachable, possibly after some items */
export function listItems<Path extends ListPath>(
  calls: Calls,
  path: Path,
  ...options: ListArguments<Path>
): AsyncGenerator<ListItem<Path>, void, undefined>;
export async function* listItems(
  calls: Calls,
  listPath: ListPath,
  options: { readonly path?: object; readonly query?: object; readonly signal?: AbortSignal } = {},
): AsyncGenerator<unknown, void, undefined> {
  const { path, query, signal } = options;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- TypeScript can't call it by a union of paths; the overload has the types
  const getPage = calls.GET as unknown as GetPage;
  let cursor: string | null = null;
  do {
    const params: object = { path, query: { ...query, ...(cursor === null ? {} : { cursor }) } };
    const call = getPage(listPath, { params, ...(signal === undefined ? {} : { signal }) });
    const page: Page<unknown> = await bodyOf(call);
    yield* page.items;
    // Without the field, this would request the first page forever.
    cursor = page.nextCursor ?? null;
  } while (cursor !== null);
}
