/** Counts a preview's changes while they run, so that its cleanup can wait for them. */
import { fail, ok, type Result } from '@windlass/base';
import type { WindlassError } from '@windlass/errors';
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
      if (request.caller.previewId === undefined) return run();
      return runCounted(deps, request, run).then((result) => {
        if (!result.ok) throw result.error;
        return result.value;
      });
    };
  });
}

/** Only counts a change in a preview. Fails if that was closed after the request was authorized. */
export async function runCounted<Value>(
  { previews, log }: PreviewDeps,
  { caller: { previewId }, facts }: Pick<FastifyRequest, 'caller' | 'facts'>,
  run: () => Value | Promise<Value>,
): Promise<Result<Value, WindlassError>> {
  if (previewId === undefined || !facts.isChange) return ok(await run());
  const preview = await previews.enterPreview(previewId);
  if (preview === null) return fail(previewClosed());
  try {
    const hasId = facts.pool?.hasId ?? false;
    return isUsable(preview, facts.previewRule, hasId) ? ok(await run()) : fail(previewClosed());
  } finally {
    // This only delays the cleanup, so it must not fail a change that was accepted.
    await previews.leavePreview(previewId).catch((error: unknown) => {
      log.warn('preview_request_not_released', { namespace: preview.namespace, error });
    });
  }
}
