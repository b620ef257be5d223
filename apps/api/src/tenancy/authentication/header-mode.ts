/**
 * Header mode: a proxy authenticates the user and sends the user ID in X-User-ID. Only trusted
 * peers may send it; see trusted-proxies.ts.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { parseNameList } from '@windlass/base';
import { WindlassError } from '@windlass/errors';
import { parseUserId } from '@windlass/team-model';
import type { FastifyRequest } from 'fastify';
import { type Authenticate, getClientAddress, type Identity } from '../../common/http/caller.ts';
import { type RoleSettings, resolveRole } from '../authorization/roles.ts';
import { createHostCheck } from './allowed-hosts.ts';
import { groupLengthMax, groupsMax, limitGroups, noGroups } from './groups.ts';
import {
  createPeerClassifier,
  proxySecretHeader,
  type Trust,
  type TrustRules,
} from './trusted-proxies.ts';

type HeaderModeOptions = TrustRules &
  RoleSettings & {
    /** Hosts that trusted addresses may call; see allowed-hosts.ts. */
    readonly allowedHosts: readonly string[];
    /** The header with the user's groups. Null if unset: a proxy might forward a forged one. */
    readonly groupsHeader: string | null;
    readonly nowMs: () => number;
  };

/** Event streams end after this time. The client resumes, and the proxy sends the current groups. */
const groupsValidMs = 3_600_000;

/** The result throws `unauthenticated`, `forbidden`, or `validation-failed` for a bad user ID. */
export function createHeaderMode(options: HeaderModeOptions): Authenticate {
  const classifyPeer = createPeerClassifier(options);
  const isAllowedHost = createHostCheck(options.allowedHosts);
  const readsRoles = options.adminRole !== null || options.viewerRole !== null;
  return (request: FastifyRequest): Identity => {
    const secret = getHeader(request, proxySecretHeader);
    const trust = classifyPeer(request.socket.remoteAddress ?? '', secret);
    const userId = readUnverifiedUser(request);
    if (userId === '') {
      throw new WindlassError('unauthenticated', 'No user ID was provided (X-User-ID header).');
    }
    if (trust === 'none') {
      throw new WindlassError(
        'unauthenticated',
        'The user ID was not accepted, because the request did not come from a trusted proxy.',
      );
    }
    const problem = findUntrustedOrigin(trust, request.headers, isAllowedHost);
    if (problem !== null) throw new WindlassError('forbidden', problem);
    const parsed = parseUserId(userId);
    if (!parsed.ok) {
      throw new WindlassError('validation-failed', 'The user ID is not valid.', {
        fields: [{ field: 'header.x-user-id', message: parsed.error }],
      });
    }
    const roles =
      trust === 'local' || !readsRoles ? [] : parseListHeader(request, rolesHeader).names;
    const { groupsHeader } = options;
    return {
      userId: parsed.value,
      role: resolveRole(options, parsed.value, roles),
      remoteAddress: getClientAddress(request),
      expiresAtMs: groupsHeader === null ? null : options.nowMs() + groupsValidMs,
      ...(groupsHeader === null ? noGroups : parseGroupsHeader(request, groupsHeader)),
    };
  };
}

/**
 * Whether the sender of this request could act as any user: it is trusted, and there is no
 * proxy in between. This is the case on the local stack, and with `kubectl port-forward` if
 * loopback is trusted.
 */
export function createAnyNameCheck(
  options: TrustRules & Pick<HeaderModeOptions, 'allowedHosts'>,
): (request: FastifyRequest) => boolean {
  const classifyPeer = createPeerClassifier(options);
  const isAllowedHost = createHostCheck(options.allowedHosts);
  return (request) => {
    const trust = classifyPeer(request.socket.remoteAddress ?? '', undefined);
    if (trust === 'none' || readUnverifiedUser(request) !== '') return false;
    return ([trust, 'local'] as const).every(
      (each) => findUntrustedOrigin(each, request.headers, isAllowedHost) === null,
    );
  };
}

/** The unverified user ID in the request. Empty if there is none. */
export function readUnverifiedUser(request: FastifyRequest): string {
  return readUtf8Header(request, 'x-user-id');
}

const rolesHeader = 'X-User-Roles';
const isLocalHost = createHostCheck(['localhost']);
/** Most proxies set one of these. */
const forwardingHeaders = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-host', 'x-real-ip'];

/**
 * Detects a request that a trusted peer relays for an untrusted client: a web page that uses DNS
 * rebinding, or a client of an unconfigured proxy. Returns the error message, or null.
 */
function findUntrustedOrigin(
  trust: Trust,
  headers: IncomingHttpHeaders,
  isAllowedHost: (host: string) => boolean,
): string | null {
  // Not X-Forwarded-Host, because a web page could set it.
  const { host = '' } = headers;
  if (trust === 'address' && !isAllowedHost(host)) {
    return `Requests from TRUSTED_PROXIES need a host from ALLOWED_HOSTS, not "${host}".`;
  }
  if (trust !== 'local') return null;
  if (!isLocalHost(host)) {
    return `Without TRUSTED_PROXIES, the API accepts requests to localhost only, not to "${host}".`;
  }
  return forwardingHeaders.some((name) => headers[name] !== undefined)
    ? 'This request came through a proxy, which must be in TRUSTED_PROXIES.'
    : null;
}

function parseGroupsHeader(request: FastifyRequest, name: string): ReturnType<typeof limitGroups> {
  const { names, rejected } = parseListHeader(request, name);
  const found = limitGroups(names);
  if (!found.groupsOmitted) return { ...found, groupsOmitted: rejected.length > 0 };
  const message = `must have at most ${groupsMax} groups, of at most ${groupLengthMax} characters each`;
  throw invalidHeaderError(name, 'has too many groups, or one that is too long', message);
}

function parseListHeader(request: FastifyRequest, name: string): ReturnType<typeof parseNameList> {
  const lowerName = name.toLowerCase();
  const names = request.raw.rawHeaders.filter((_text, index) => index % 2 === 0);
  if (names.filter((each) => each.toLowerCase() === lowerName).length > 1) {
    const message = "must be sent once: the proxy must replace the client's header";
    throw invalidHeaderError(name, 'was sent more than once', message);
  }
  return parseNameList(readUtf8Header(request, lowerName));
}

/**
 * Node.js reads headers as Latin-1, but proxies send names in UTF-8. Invalid bytes become U+FFFD.
 * A fallback to Latin-1 would give `ü` and `Ã¼` the same meaning.
 */
function readUtf8Header(request: FastifyRequest, name: string): string {
  return Buffer.from(getHeader(request, name) ?? '', 'latin1').toString('utf8');
}

function invalidHeaderError(name: string, problem: string, message: string): WindlassError {
  return new WindlassError('validation-failed', `${name} ${problem}.`, {
    fields: [{ field: `header.${name.toLowerCase()}`, message }],
  });
}

function getHeader(request: FastifyRequest, name: string): string | undefined {
  const value = request.headers[name];
  return Array.isArray(value) ? value[0] : value;
}
