/** Reads a complete list, page by page. All pages belong to one snapshot. */

import type { KubeObject } from '@windlass/kube-model';
import { type Limits, type ListSelection, listCall } from './calls.ts';
import { classifyKubeError } from './error-table.ts';
import { type CallSubject, errorWithoutResponse, KubeError, NoResponse } from './kube-error.ts';
import { listRestartsMax, pageLimit, pageShrinkFactor, pagesMax } from './limits.ts';
import type { KubeList } from './objects.ts';
import { redact } from './redact.ts';
import type { Resource } from './resources.ts';
import type { Transport } from './transport.ts';

export type PageReader<Kind extends KubeObject> = {
  /** Called when a snapshot begins. Called again if its continue token expires before the end. */
  readonly begin: (resourceVersion: string) => void;
  readonly page: (items: readonly Kind[]) => void;
};

export type ListOptions = ListSelection & {
  readonly metadataOnly: boolean;
  /** The list fails if there are more objects. */
  readonly itemsMax: number;
};

/**
 * Reads all pages. The limits apply to each page.
 *
 * @returns the snapshot's resource version
 * @throws {KubeError} reason ResponseTooLarge if there are more than itemsMax objects
 */
export async function readPages<Kind extends KubeObject>(
  transport: Transport,
  resource: Resource<Kind>,
  options: ListOptions,
  limits: Limits,
  reader: PageReader<Kind>,
): Promise<string> {
  for (let restarts = 0; ; restarts += 1) {
    try {
      return await readSnapshot(transport, resource, options, limits, reader);
    } catch (error) {
      if (restarts >= listRestartsMax || classifyKubeError(error) !== 'gone') throw error;
    }
  }
}

async function readSnapshot<Kind extends KubeObject>(
  transport: Transport,
  resource: Resource<Kind>,
  options: ListOptions,
  limits: Limits,
  reader: PageReader<Kind>,
): Promise<string> {
  let token: string | null = null;
  let count = 0;
  let resourceVersion: string | null = null;
  let limit = pageLimit;
  for (let requested = 0; requested < pageLimit * pagesMax; requested += limit) {
    const page: Page<Kind> = await readPage(transport, resource, options, limits, {
      limit,
      continue: token,
    });
    // Large objects are usually neighbors, so the next page would be too large as well.
    limit = page.limit;
    if (resourceVersion === null) {
      resourceVersion = page.resourceVersion;
      reader.begin(resourceVersion);
    }
    count += page.items.length;
    if (count > options.itemsMax) break;
    reader.page(page.items);
    if (page.continue === null) return resourceVersion;
    token = page.continue;
  }
  const { plural, kind } = resource;
  const subject: CallSubject = { verb: 'list', resource: plural, kind, target: '' };
  const message = `more than ${options.itemsMax} objects, or too many pages`;
  throw errorWithoutResponse(subject, NoResponse.ResponseTooLarge, message);
}

/** `limit` is the one with which the page was small enough. */
type Page<Kind extends KubeObject> = KubeList<Kind> & { readonly limit: number };

/** Reads one page. If the response is too large, it requests fewer objects, down to one. */
export async function readPage<Kind extends KubeObject>(
  transport: Transport,
  resource: Resource<Kind>,
  options: ListSelection & { readonly metadataOnly: boolean },
  limits: Limits,
  page: { readonly limit: number; readonly continue: string | null },
): Promise<Page<Kind>> {
  try {
    const list = await transport.call(listCall(resource, options, page), limits);
    return {
      items: (list.items ?? []).map((item) => redact(resource, item)),
      resourceVersion: list.metadata.resourceVersion,
      continue: list.metadata.continue || null,
      limit: page.limit,
    };
  } catch (error) {
    const isTooLarge = error instanceof KubeError && error.reason === NoResponse.ResponseTooLarge;
    if (!isTooLarge || page.limit <= 1) throw error;
    const limit = Math.ceil(page.limit / pageShrinkFactor);
    return readPage(transport, resource, options, limits, { ...page, limit });
  }
}
