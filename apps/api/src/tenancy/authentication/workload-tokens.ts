/**
 * Rules for the tokens of Kubernetes and of pipelines, whose issuers also give them to code that the
 * subject doesn't control. They are recognized by their claims, because any URL can issue them.
 */
import { isObject } from '@windlass/base';
import { clusterTokenHoursMax, findExcessiveHours } from '@windlass/oidc';
import type { JWTPayload } from 'jose';
import type { TrustedIssuer } from './issuers.ts';

/** The events of GitHub Actions that need write access to the repository. */
const trustedEvents = ['push', 'workflow_dispatch', 'repository_dispatch', 'schedule', 'release'];
/** The claims of GitHub, and those of GitLab. */
const pipelineClaims = {
  actor: ['actor', 'user_login'],
  commit: ['sha'],
  run: ['run_id', 'pipeline_id'],
};

/** Why a ServiceAccount's token doesn't prove who sent it. Null if it does, and for other tokens. */
export async function findClusterTokenProblem(
  payload: JWTPayload,
  { podAccounts = [] }: TrustedIssuer,
  canDeployTo: (namespace: string) => Promise<boolean>,
): Promise<string | null> {
  const { 'kubernetes.io': cluster, sub = '' } = payload;
  if (!isObject(cluster)) return null;
  const hours = findExcessiveHours(payload);
  if (hours !== null)
    return `A Kubernetes token can be valid for at most ${clusterTokenHoursMax} hours, not ${hours}. Create one with a shorter --duration.`;
  const namespace = String(cluster['namespace']);
  if (!cluster['pod'] || podAccounts.includes(sub) || !(await canDeployTo(namespace))) return null;
  return `This is the token of a pod, and whoever can deploy to ${namespace} can get it. If all of them may act as ${sub}, an admin can add that name to podAccounts in JWT_ISSUERS.`;
}

/** The event that has started a GitHub workflow, if people without write access can cause it. */
export function findUntrustedEvent(
  { event_name: event }: JWTPayload,
  issuer: TrustedIssuer,
): string | null {
  // Such a list replaces the default, and is checked with the other required claims.
  if (issuer.requiredClaims?.['event_name'] !== undefined) return null;
  return typeof event === 'string' && !trustedEvents.includes(event) ? event : null;
}

/** Whoever names such a user in a team has chosen to trust pull requests. */
export const isPullRequest = (userId: string): boolean => userId.endsWith(':pull_request');

export function describeUntrustedEvent(event: string): string {
  return `This workflow was started by ${event}, which may not need write access to the repository. Use one of these events: ${trustedEvents.join(', ')}.`;
}

/** Such as `actor ada, commit 3f1c9a2…, run 42`. Null unless the token is a pipeline's. */
export function describePipeline(payload: JWTPayload): string | null {
  const parts = Object.entries(pipelineClaims).flatMap(([label, names]) => {
    const value = names.map((name) => payload[name]).find((each) => typeof each === 'string');
    return value === undefined ? [] : `${label} ${value}`;
  });
  return parts.join(', ') || null;
}
