/**
 * A copy of the namespaces that belong to teams. Workers write it and the API reads it, so the API
 * knows the teams during an outage of the cluster. Read next: docs/operations/teams.md.
 */
import { bindAll } from './bind.ts';
import type { Postgres } from './connect.ts';

export type TeamNamespace = {
  readonly namespace: string;
  /** Null: the label was removed, or the namespace was deleted. The three lists are then empty. */
  readonly team: string | null;
  readonly groups: readonly string[];
  readonly users: readonly string[];
  /** Host names for Ingresses, such as `*.shop.example.com`. */
  readonly hosts: readonly string[];
};

export type TeamStore = ReturnType<typeof createTeamStore>;

export function createTeamStore(postgres: Postgres) {
  return bindAll(postgres, { listNamespaces, listVersion, saveList });
}

/** All namespaces that have ever had the label, by name. */
function listNamespaces({ prisma }: Postgres): Promise<readonly TeamNamespace[]> {
  return prisma.teamNamespace.findMany({ orderBy: { namespace: 'asc' } });
}

/** Read this before you list the cluster's namespaces, and pass it to `saveList`. */
async function listVersion({ prisma }: Postgres): Promise<string> {
  return String((await prisma.teamList.findFirstOrThrow()).version);
}

/**
 * Saves all namespaces that have the label now. All others lose their team and their members.
 * The audit trail gets an entry for each user and group that has joined or left.
 *
 * This is a compare-and-swap: it only saves a list that began after the last one was saved. So an
 * older list never replaces a newer one. Resource versions can't be used for this, because they
 * are lower after a restore of the cluster.
 *
 * 1. `swapped` locks the row of `team_list`, and increases the version if it is still the expected
 *    one. Both writes below require its row, so of two concurrent calls, only the first one writes.
 * 2. `desired` has the labelled namespaces, and an empty row for each stored one without the label.
 * 3. `audited` lists each member once for the new list (`team.join`) and once for the stored one
 *    (`team.leave`). A member that appears only once has joined or left. It reads the statement's
 *    snapshot, so it sees the old rows even if the INSERT runs first.
 * 4. The INSERT writes the rows of `desired` that differ from the stored ones.
 *
 * @returns the rows that have changed; none if another list was saved since `version` was read
 */
function saveList(
  { prisma }: Postgres,
  version: string,
  labelled: readonly TeamNamespace[],
): Promise<readonly TeamNamespace[]> {
  return prisma.$queryRaw`
    WITH swapped AS (
      UPDATE team_list SET version = version + 1 WHERE singleton
         AND version = ${version} RETURNING version
    ), labelled AS (
      SELECT * FROM jsonb_to_recordset(${JSON.stringify(labelled)})
          AS (namespace text, team text, groups text[], users text[], hosts text[])
    ), desired AS (
      SELECT * FROM labelled
       UNION ALL
      SELECT namespace, NULL, '{}', '{}', '{}'
        FROM (SELECT namespace FROM team_namespaces EXCEPT SELECT namespace FROM labelled) AS lost
    ), audited AS (
      INSERT INTO audit_log (user_id, role, action, target, namespace, outcome, detail)
      SELECT 'windlass', 'admin', min(action), left(name, 256), namespace, 'accepted', kind
        FROM (SELECT 'team.join' AS action, namespace, users, groups FROM labelled
               UNION ALL
              SELECT 'team.leave', namespace, users, groups FROM team_namespaces) AS sides,
             LATERAL (SELECT 'user' AS kind, unnest(users) AS name
                       UNION SELECT 'group', unnest(groups)) AS members
       WHERE EXISTS (SELECT FROM swapped)
       GROUP BY namespace, kind, name HAVING count(*) = 1
    )
    INSERT INTO team_namespaces (namespace, team, groups, users, hosts)
    SELECT * FROM (
      SELECT * FROM desired EXCEPT SELECT namespace, team, groups, users, hosts FROM team_namespaces
    ) AS changed
     WHERE EXISTS (SELECT FROM swapped)
        ON CONFLICT (namespace) DO UPDATE
       SET team = excluded.team, groups = excluded.groups, users = excluded.users,
           hosts = excluded.hosts
    RETURNING namespace, team, groups, users, hosts`;
}
