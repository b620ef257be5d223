/** The caller, as the rest of the API sees it. Read next: ../../tenancy/authentication/guard.ts, which sets it. */

import { unmapIpv4 } from '@windlass/base';
import type { Actor, Role, Scope } from '@windlass/team-model';
import { type TeamRole } from '@windlass/team-model';
import type { TeamNamespace } from '@windlass/team-store';
import type { FastifyRequest } from 'fastify';

/** A viewer reads what an admin reads, except credentials; see ../../tenancy/authorization/roles.ts. */
export type CallerRole = Role | 'viewer';

/** The caller, according to the token or the proxy. */
export type Identity = {
  readonly userId: string;
  readonly role: CallerRole;
  /** Unless a team or a role names this user, they have no rights, even in shared namespaces. */
  readonly needsTeam?: boolean;
  /** Why this known user has no rights at all. Such a request never reaches a route. */
  readonly denial?: string;
  readonly pipeline?: Actor['pipeline'];
  /** The client's address, as far as it can be trusted. */
  readonly remoteAddress: string;
  /** When the credentials expire, in milliseconds since 1970; null: never. */
  readonly expiresAtMs: number | null;
  readonly groups: readonly string[];
  /** The user is in more groups than these; see ../../tenancy/authentication/groups.ts. */
  readonly groupsOmitted: boolean;
};

export type Caller = Identity & {
  readonly teams: CallerTeams;
  /** Set for a request with a preview's ID, and for a change in a preview. */
  readonly previewId?: string;
  /** The request has a preview's ID, so it only reaches that namespace. */
  readonly isConfined?: true;
  /** Set together with `isConfined`: what the caller can read otherwise. For the text of errors. */
  readonly unconfinedScope?: Scope;
  /** Set together with `isConfined`, which makes everybody a user. For the audit trail. */
  readonly unconfinedRole?: Identity['role'];
  /** The target's namespace, if it is in a pool, but can't be lent because something is in it. */
  readonly occupiedNamespace?: string;
};

/** The teams at the time when the request arrived. Read next: ../../tenancy/teams/membership.ts. */
export type CallerTeams = {
  /** The caller's highest role in each namespace, sorted by namespace. Being an admin adds none. */
  readonly roles: ReadonlyMap<string, TeamRole>;
  /** Those of these namespaces in which the role is high enough for this request. */
  readonly own: readonly string[];
  /** All namespaces that belong to a team, or have lost their label and are still restricted. */
  readonly all: readonly string[];
  /** Null if the namespace isn't in `all`. */
  readonly find: (namespace: string) => TeamNamespace | null;
  readonly findTeam: (namespace: string) => string | null;
  readonly listNamespaces: (team: string) => readonly string[];
  /** The users with a role whose IDs differ from this one only in case or Unicode normalization. */
  readonly listOtherSpellings: (userId: string) => readonly string[];
  /** The current teams, for long-running requests such as event streams. Needs no I/O. */
  readonly latest: () => CallerTeams;
};

/** Identifies the caller, or throws a WindlassError: 400, 401, or 503 if the keys can't be read. */
export type Authenticate = (request: FastifyRequest) => Identity | Promise<Identity>;

/**
 * The client's address, from X-Forwarded-For if a trusted proxy sent it. A client can put any text
 * into that header, so only an address is accepted, with an optional port.
 */
export function getClientAddress({ ip, socket }: FastifyRequest): string {
  const isAddress = /^[\da-f.:[\]]{2,64}$/i.test(ip);
  return unmapIpv4(isAddress ? ip : (socket.remoteAddress ?? ''));
}

/** For the audit trail. It records viewers as users, because their role allows no changes. */
export function toActor(caller: Caller): Actor {
  const { userId, remoteAddress, pipeline, unconfinedRole: role = caller.role } = caller;
  return { userId, role: role === 'admin' ? role : 'user', remoteAddress, pipeline };
}

/** Admins and viewers see all rows. Users see those of their teams, and their own in other namespaces. */
export function toScope({ userId, role, teams: { own, all }, isConfined }: Caller): Scope {
  const scope = { userId: role === 'user' ? userId : null, teams: { own, all } };
  return isConfined ? { ...scope, isConfined } : scope;
}

/** For what a change only refers to, such as a database's host. Any role is enough for that. */
export function toReadScope(caller: Caller): Scope {
  return toScope({ ...caller, teams: { ...caller.teams, own: [...caller.teams.roles.keys()] } });
}

/** For long-running requests, because the caller can join or leave a team in the meantime. */
export function getCurrentScope(caller: Caller): Scope {
  return toScope({ ...caller, teams: caller.teams.latest() });
}
