/** Basics for all packages: results, assertions, bytes, IDs, time and random numbers. */
export { formatAddress, listenWithIpv4Fallback, unmapIpv4 } from './addresses.ts';
export { AssertionError, assert, required, unreachable } from './assert.ts';
export { type BackoffPolicy, backoffDelayMs, fullJitterMs } from './backoff.ts';
export { canonicalJson } from './canonical-json.ts';
export { type Clock, systemClock } from './clock.ts';
export { toNumbers, toSafeNumber, tryDecode } from './decode.ts';
export { decodeText } from './decode-text.ts';
export { parseEnvFile } from './env-file.ts';
export { routeRoles } from './gen/route-roles.ts';
export { citedPaths, citeGuide, guidePaths } from './guide-paths.ts';
export {
  formatIdentifier,
  isNameOf,
  listNameForms,
  qualifyName,
  shortName,
  splitIdentifier,
  toNameArguments,
} from './identifiers.ts';
export { isUuid, newUuid, newUuidAfter, toShortHash } from './ids.ts';
export { isObject } from './is-object.ts';
export {
  adviseOnRejectedLogin,
  defaultLoginScope,
  describeLargeLogin,
  isPermanentRejection,
  type LoginRejection,
} from './login.ts';
export { mapConcurrently } from './map-concurrently.ts';
export { findSplitName, parseNameList } from './name-list.ts';
export { type NextStep, type StepAction, stepActions } from './next-step.ts';
export { type OptionRule, type OptionRules, omitUndefined, option, timerMsMax } from './options.ts';
export { pause, raceDeadline, startTimer } from './pause.ts';
export { type Random, seededRandom, systemRandom } from './random.ts';
export { readBody } from './read-body.ts';
export {
  acceptRiskRole,
  databaseOperationRoles,
  previewDeletionRole,
} from './required-roles.ts';
export { fail, ok, type Result } from './result.ts';
export { getShare } from './share.ts';
export type { SpecProblem } from './spec-problem.ts';
export {
  chooseHigherRole,
  describeMissingRole,
  includesRole,
  type TeamRole,
  teamRoles,
} from './team-roles.ts';
export { escapeControls, keepOnlyColours, stripControls } from './terminal.ts';
export {
  compareText,
  formatAge,
  formatBytes,
  formatCount,
  formatDuration,
  formatNames,
  formatNumber,
  formatTable,
  getErrorMessage,
} from './text.ts';
export {
  escapeInvisible,
  parseUserId,
  systemUserId,
  userIdBytesMax,
  userIdForm,
  userIdPattern,
} from './user-ids.ts';
export { shortenUserName } from './user-names.ts';
