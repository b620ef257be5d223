/** What decisions need to know about a problem, besides its reason. They never read its message. */
import { parseQuotaProblem, type QuotaProblem } from '@windlass/kube-model';

/** Stored, so never rename a field. An absent fact doesn't apply, or is unknown. */
export type HealthFacts = {
  /** A ResourceQuota rejects the pods. */
  readonly quota?: QuotaProblem;
  /** A Secret that the pods need doesn't exist, or lacks `key`. */
  readonly missingSecret?: { readonly name: string; readonly key?: string };
  /** The application redirects a probe to HTTPS. */
  readonly isProbeRedirected?: boolean;
  /** For an unreachable volume: a pod on a lost node still shows where the volume is. */
  readonly isVolumeNodeKnown?: boolean;
};

/** @param message as Kubernetes has written it, before it becomes part of our own sentence */
export function parseFacts(message: string): HealthFacts {
  const quota = parseQuotaProblem(message);
  if (quota !== null) return { quota };
  const [, absent] = /secret "([\w.-]+)" not found/.exec(message) ?? [];
  if (absent !== undefined) return { missingSecret: { name: absent } };
  const [, key, name] = /find key ([\w.-]+) in Secret [\w-]+\/([\w.-]+)/.exec(message) ?? [];
  return key === undefined || name === undefined ? {} : { missingSecret: { name, key } };
}
