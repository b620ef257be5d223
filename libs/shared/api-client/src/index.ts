/** A typed client for the REST API. */
export { bodyOf, type Schemas } from './calls.ts';
export type { ChangeOptions } from './change.ts';
export { type ApiClient, type ApiClientOptions, createApiClient, toUtf8Header } from './client.ts';
export type { ChangedDatabase } from './databases.ts';
export type { ChangedRequest, CreatedRequest } from './deployments.ts';
export { deploymentDocument, mapDatabaseVariables } from './documents.ts';
export type { ApiEvent, EventsOptions } from './events.ts';
export type { FollowLogsOptions, LogEvent, LogOwner } from './follow-logs.ts';
export type { components, operations, paths } from './gen/openapi.ts';
export type { ListItem, ListOptions, ListPath } from './list.ts';
export type { WaitOptions } from './long-poll.ts';
export {
  escapePlaceholders,
  fillPlainText,
  fillText,
  type GetValue,
  mapPlainTexts,
} from './placeholders.ts';
export {
  ApiProblem,
  ApiUnreachable,
  type ProblemField,
  readProblem,
  UNEXPECTED_ANSWER,
  UnreachableReason,
} from './problem.ts';
export { type PodUsage, sumUsage } from './usage.ts';
export type { WaitedRequest, WaitForRequestOptions } from './wait-for-request.ts';
