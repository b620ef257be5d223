/**
 * Settings of an installation that can lose data or let an attacker in. Each safe setting has a
 * price, or is outside Windlass, so the overview warns until an admin fixes or accepts the risk.
 */
import { type Diagnosis, runbook, toDiagnosis } from './diagnosis.ts';

const risks = {
  'unflushed-commits': {
    title: "Windlass's PostgreSQL doesn't flush its commits to disk",
    effect: 'A crash of the server or its machine can lose accepted changes',
    fix: 'Turn on fsync and synchronous_commit',
  },
  'asynchronous-standbys': {
    title: "Windlass's PostgreSQL only has asynchronous standbys",
    effect: 'A failover can lose accepted changes',
    fix: 'Turn on synchronous replication',
  },
  'table-owner': {
    title: "The API connects to PostgreSQL as the tables' owner",
    effect: "Whoever has the apps' password can rewrite the audit trail",
    fix: 'Give the apps a user of their own',
  },
  'trusted-addresses': {
    title: 'The API trusts addresses that a pod may get',
    effect: 'A pod with an address from TRUSTED_PROXIES can act as any user',
    fix: 'Admit only your proxy with networkPolicy.ingressFrom',
  },
  'plain-http': {
    title: 'The API may be published over plain HTTP',
    effect: "Whoever can read the traffic can steal users' tokens and secrets",
    fix: 'Set ingress.tls, or name the HTTPS listener in ingress.parentRefs',
  },
  'all-secrets': {
    title: 'The API can read all Secrets of the cluster',
    effect: 'Whoever compromises the API gets the Secrets of Kubernetes itself',
    fix: 'Replace "*" in rbac.namespaces with a list',
  },
} as const;

export const riskNames: readonly string[] = Object.keys(risks);

/** One warning for each risk that was found, and that nobody has accepted. */
export function diagnoseRisks(
  found: readonly string[],
  accepted: readonly string[],
): readonly Diagnosis[] {
  return Object.entries(risks)
    .filter(([name]) => found.includes(name) && !accepted.includes(name))
    .map(([name, { title, effect, fix }]) =>
      toDiagnosis(
        { kind: 'windlass', name },
        {
          severity: 'warning',
          state: 'unsafe-setting',
          since: null,
          title,
          causes: [effect],
          advice: `${fix}. If this is intended, add ${name} to the API's ACCEPTED_RISKS`,
          next: [runbook('unsafe-settings')],
        },
      ),
    );
}
