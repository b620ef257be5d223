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
  }
  interface FastifyContextConfig {
    /** Name of this call in the audit trail; undefined if refusals aren't recorded. */
    action?: string;
    /** The role viewer doesn't count for this call. */
    showsCredentials?: boolean;
    /** Admins and viewers get an answer during an outage of PostgreSQL, with the last known teams. */
    worksWithoutPostgres?: boolean;
  }
}
