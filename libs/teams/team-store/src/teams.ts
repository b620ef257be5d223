/**
 * A copy of the namespaces that belong to teams. Workers write it and the API reads it, so the API
 * knows the teams during an outage of the cluster. Read next: docs/reference/teams.md.
 */

import type { Postgres } from '@windlass/postgres';
import type { Model, Queryable } from '@windlass/postgres/sql';
import { bindAll, fromJson } from '@windlass/postgres/sql';
import type { TeamRole } from '@windlass/team-model';
import { recordHandovers } from './handovers.ts';

export type TeamMember = {
  readonly kind: 'user' | 'group';
  readonly name: string;
  readonly role: TeamRole;
};

/** Namespaces that are lent to previews. Read next: docs/operations/preview-pools.md. */
export type PreviewPool = {
  readonly name: string;
  /** A preview expires this long after its last renewal. Above 0, and at most 720. */
  readonly hours: number;
};

export type TeamNamespace = {
  readonly namespace: string;
  /** Null: the label was removed, or the namespace was deleted. Both lists are then empty. */
  readonly team: string | null;
  /** Invariant: each user and group appears once, with its highest role. */
  readonly members: readonly TeamMember[];
  /** Host names for Ingresses, such as `*.shop.example.com`. */
  readonly hosts: readonly string[];
  /** Invariant: a pool's namespace has a team, and its only host is a wildcard. */
  readonly pool: PreviewPool | null;
};

/** With the UID and the creation time of the Namespace object. */
export type ListedNamespace = TeamNamespace & {
  readonly uid?: string | undefined;
  readonly createdAt?: string | undefined;
};

export type TeamStore = ReturnType<typeof createTeamStore>;

export function createTeamStore(postgres: Postgres) {
  return bindAll(postgres, { listNamespaces, findNamespace, listWithHosts, listVersion, saveList });
}

/** All namespaces that have ever had the label, by name. */
async function listNamespaces({ prisma }: Postgres): Promise<readonly TeamNamespace[]> {
  const rows = await prisma.teamNamespace.findMany({ orderBy: { namespace: 'asc' } });
  return rows.map(toTeamNamespace);
}

/** Null if it has never had the label. */
async function findNamespace(
  { prisma }: Postgres,
  namespace: string,
): Promise<TeamNamespace | null> {
  const row = await prisma.teamNamespace.findFirst({ where: { namespace } });
  return row === null ? null : toTeamNamespace(row);
}

/** This namespace if it has ever had the label, and those that list one of these hosts exactly. */
async function listWithHosts(
  { prisma }: Postgres,
  namespace: string,
  hosts: readonly string[],
): Promise<readonly TeamNamespace[]> {
  const where = { OR: [{ namespace }, { hosts: { hasSome: [...hosts] } }] };
  return (await prisma.teamNamespace.findMany({ where })).map(toTeamNamespace);
}

function toTeamNamespace(row: Model.TeamNamespace): TeamNamespace {
  return {
    namespace: row.namespace,
    team: row.team,
    hosts: row.hosts,
    members: fromJson<TeamMember[]>(row.members),
    pool: fromJson<PreviewPool | null>(row.pool),
  };
}

/** Read this before you list the cluster's namespaces, and pass it to `saveList`. */
async function listVersion({ prisma }: Postgres): Promise<string> {
  return String((await prisma.teamList.findFirstOrThrow()).version);
}

/**
 * Saves all namespaces that have the label now. All others lose their team, members and pool.
 * The audit trail gets an entry for each user and group that has joined, left or changed its role.
 *
 * This is a compare-and-swap: it only saves a list that began after the last one was saved. So an
 * older list never replaces a newer one. Resource versions can't be used for this, because they
 * are lower after a restore of the cluster.
 *
 * @returns the rows that have changed; none if another list was saved since `version` was read
 */
function saveList(
  { prisma }: Postgres,
  version: string,
  labelled: readonly ListedNamespace[],
): Promise<readonly TeamNamespace[]> {
  return prisma.$transaction(async (tx) => {
    const swapped = await tx.$executeRaw`
      UPDATE team_list SET version = version + 1 WHERE singleton AND version = ${version}`;
    if (swapped === 0) return [];
    const changed = await writeList(tx, labelled);
    await recordHandovers(tx, labelled);
    return changed;
  });
}

/**
 * 1. `desired` has the labelled namespaces, and an empty row for each stored one without the label.
 * 2. `audited` compares each member's stored role with the new one. It reads the statement's
 *    snapshot, so it sees the old rows even if the INSERT runs first.
 * 3. The INSERT writes the rows of `desired` that differ from the stored ones.
 */
function writeList(
  tx: Queryable,
  labelled: readonly TeamNamespace[],
): Promise<readonly TeamNamespace[]> {
  return tx.$queryRaw`
    WITH labelled AS (
      SELECT * FROM jsonb_to_recordset(${JSON.stringify(labelled)})
          AS (namespace text, team text, members jsonb, hosts text[], pool jsonb)
    ), desired AS (
      SELECT * FROM labelled
       UNION ALL
      SELECT namespace, NULL, '[]', '{}', NULL
        FROM (SELECT namespace FROM team_namespaces EXCEPT SELECT namespace FROM labelled) AS lost
    ), old_members AS (
      SELECT namespace, kind, name, role AS old_role
        FROM team_namespaces, jsonb_to_recordset(members) AS m(kind text, name text, role text)
    ), new_members AS (
      SELECT namespace, kind, name, role AS new_role
        FROM labelled, jsonb_to_recordset(members) AS m(kind text, name text, role text)
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, detail)
      SELECT 'windlass', 'admin',
             CASE WHEN old_role IS NULL THEN 'team.join'
                  WHEN new_role IS NULL THEN 'team.leave'
                  ELSE 'team.change-role' END,
             left(name, 256), namespace, 'accepted',
             kind || ': ' || concat_ws(' to ', old_role, new_role)
        FROM old_members FULL JOIN new_members USING (namespace, kind, name)
       WHERE old_role IS DISTINCT FROM new_role
    )
    INSERT INTO team_namespaces (namespace, team, members, hosts, pool)
    SELECT * FROM (
      SELECT * FROM desired EXCEPT SELECT namespace, team, members, hosts, pool FROM team_namespaces
    ) AS changed
        ON CONFLICT (namespace) DO UPDATE
       SET team = excluded.team, members = excluded.members, hosts = excluded.hosts,
           pool = excluded.pool
    RETURNING namespace, team, members, hosts, pool`;
}
