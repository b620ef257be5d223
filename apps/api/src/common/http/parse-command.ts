/** Converts the headers and the query of a request into the command for a use case. */
import { WindlassError } from '@windlass/errors';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Command, Precondition, Wait } from '../use-cases/command.ts';
import { parseIfMatch } from './entity-tag.ts';

/** The route's schema has validated it, and has added the default timeout. */
type Query = {
  readonly dryRun?: 'server';
  readonly acceptRisk?: string;
  readonly wait?: Wait['until'];
  readonly timeoutSeconds?: number;
};

type Request = Pick<FastifyRequest, 'caller' | 'target' | 'slot' | 'method' | 'headers'> & {
  readonly query: Query;
};

/** @throws WindlassError `validation-failed` if a header is malformed or contradicts another one */
export function parseCommand(request: Request, reply: FastifyReply): Command {
  const { dryRun, wait: until } = request.query;
  const isDryRun = dryRun !== undefined;
  const idempotencyKey = parseIdempotencyKey(request.headers);
  const waits = until !== undefined && !isDryRun;
  return {
    caller: request.caller,
    idempotencyKey: isDryRun ? null : idempotencyKey,
    precondition: parsePrecondition(request),
    isDryRun,
    acceptedRisk: request.query.acceptRisk,
    wait: waits ? toWait(request, reply, until) : null,
  };
}

function toWait(request: Request, reply: FastifyReply, until: Wait['until']): Wait {
  return {
    until,
    timeoutSeconds: request.query.timeoutSeconds ?? 0,
    signal: watchDisconnect(reply),
    namespace: request.target.namespace,
    idleDuring: (idle) => request.slot.releaseDuring(idle),
  };
}

/** X-Request-ID and Idempotency-Key mean the same. */
export function parseIdempotencyKey(headers: Request['headers']): string | null {
  const alias = headers['x-request-id']?.toString();
  const key = headers['idempotency-key']?.toString();
  if (alias !== undefined && key !== undefined && alias !== key) {
    throw invalidHeader('Idempotency-Key', 'must be the same as X-Request-ID if both are set');
  }
  return alias ?? key ?? null;
}

function parsePrecondition({ method, headers }: Request): Precondition {
  const { 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = headers;
  if (method === 'PUT' && ifNoneMatch !== undefined) {
    if (ifNoneMatch.trim() === '*' && ifMatch === undefined) return { kind: 'absent' };
    throw invalidHeader('If-None-Match', 'must be *, and must not be combined with If-Match');
  }
  if (method === 'GET' || ifMatch === undefined) return { kind: 'none' };
  if (ifMatch.trim() === '*') return { kind: 'exists' };
  const versions = parseIfMatch(ifMatch);
  if (versions === null) throw invalidHeader('If-Match', 'must be * or quoted tags such as "7"');
  return { kind: 'version', versions };
}

function invalidHeader(name: string, message: string): WindlassError {
  return new WindlassError('validation-failed', `The header ${name} is not valid.`, {
    fields: [{ field: `header.${name.toLowerCase()}`, message }],
  });
}

/** Fastify's `request.signal` doesn't work here: it aborts as soon as the body has been read. */
function watchDisconnect({ raw }: FastifyReply): AbortSignal {
  const disconnected = new AbortController();
  raw.once('close', () => disconnected.abort());
  return disconnected.signal;
}
