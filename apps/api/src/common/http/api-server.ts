/** The type of the server that routes are added to, and what the API adds to Fastify's types. */
import type { TypeBoxTypeProvider } from '@fastify/type-provider-typebox';
import type {
  FastifyBaseLogger,
  FastifyInstance,
  RawReplyDefaultExpression,
  RawRequestDefaultExpression,
  RawServerDefault,
} from 'fastify';
import type { Caller } from './caller.ts';
import type { RequestSlot } from './in-flight.ts';
import type { Target } from './target.ts';

export type ApiServer = FastifyInstance<
  RawServerDefault,
  RawRequestDefaultExpression,
  RawReplyDefaultExpression,
  FastifyBaseLogger,
  TypeBoxTypeProvider
>;

declare module 'fastify' {
  interface FastifyRequest {
    /** The authenticated user. Set before any handler of /api/v1 runs, except for the ping. */
    caller: Caller;
    /** What the request is about. Set for the same handlers as `caller`. */
    target: Target;
    /** Its place among the requests in flight. Set for the same handlers as `caller`. */
    slot: RequestSlot;
  }
  interface FastifyContextConfig {
    /** Name of this route in the audit trail. Without it, rejections aren't recorded. */
    action?: string;
    /** Its handler audits each read, so the trail also gets each read that fails. */
    auditsReads?: boolean;
    /** Serves admins and viewers during an outage of PostgreSQL, with the last known teams. */
    worksWithoutPostgres?: boolean;
  }
}
