/** The roles that a member can have in a team's namespace. Read next: required-roles.ts. */

/** Lowest first. Each role includes the lower ones. */
export const teamRoles = ['reader', 'responder', 'deployer', 'owner'] as const;
export type TeamRole = (typeof teamRoles)[number];

/** @param role undefined: not a member */
export function includesRole(role: TeamRole | undefined, needed: TeamRole): boolean {
  return role !== undefined && teamRoles.indexOf(role) >= teamRoles.indexOf(needed);
}

export function chooseHigherRole(left: TeamRole, right: TeamRole): TeamRole {
  return includesRole(left, right) ? left : right;
}

/** Such as `You are a responder in shop-prod. This needs the role owner.` */
export function describeMissingRole(role: TeamRole, namespace: string, needed: TeamRole): string {
  return `You are a ${role} in ${namespace}. This needs the role ${needed}.`;
}
