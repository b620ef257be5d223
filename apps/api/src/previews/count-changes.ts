/** Counts a preview's changes while they run, so that its cleanup can wait for them. */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { previewClosed } from '../common/use-cases/open-preview.ts';
import { isUsable } from '../tenancy/authorization/decide.ts';
import type { PreviewDeps } from './previews.ts';

/** Call this before `limitRequestsInFlight`, and before adding routes. */
export function countPreviewChanges(server: FastifyInstance, deps: PreviewDeps): void {
  server.addHook('onRoute', (route) => {
    const { handler } = route;
    route.handler = (request, reply) => {
      const run = () => handler.call(request.server, request, reply);
      const { previewId } = request.caller;
      const isCounted = previewId !== undefined && request.facts.isChange;
      return isCounted ? runCounted(deps, request, previewId, run) : run();
    };
  });
}

async function runCounted(
  { previews, log }: PreviewDeps,
  { facts: { previewRule, pool } }: FastifyRequest,
  id: string,
  run: () => unknown,
): Promise<unknown> {
  const preview = await previews.enterPreview(id);
  if (preview === null) throw previewClosed();
  try {
    // It may have been closed since the request was authorized.
    if (!isUsable(preview, previewRule, pool?.hasId ?? false)) throw previewClosed();
    return await run();
  } finally {
    // This only delays the cleanup, so it must not fail a change that was accepted.
    await previews.leavePreview(id).catch((error: unknown) => {
      log.warn('preview_request_not_released', { namespace: preview.namespace, error });
    });
  }
}
