/** Users, roles, names and scopes. Pure. Read next: scope.ts, team-roles.ts. */
export { routeRoles } from './gen/route-roles.ts';
export {
  formatIdentifier,
  isNameOf,
  listNameForms,
  qualifyName,
  shortName,
  splitIdentifier,
  toNameArguments,
} from './identifiers.ts';
export { type QuotaHolder, toQuotaHolder } from './quota-holder.ts';
export {
  acceptRiskRole,
  databaseOperationRoles,
  previewDeletionRole,
} from './required-roles.ts';
export * from './scope.ts';
export { getShare } from './share.ts';
export {
  chooseHigherRole,
  describeMissingRole,
  includesRole,
  type TeamRole,
  teamRoles,
} from './team-roles.ts';
export {
  escapeInvisible,
  parseUserId,
  systemUserId,
  userIdBytesMax,
  userIdForm,
  userIdPattern,
} from './user-ids.ts';
export { shortenUserName } from './user-names.ts';
