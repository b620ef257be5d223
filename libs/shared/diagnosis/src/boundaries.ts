/** What the overview reports about a team's namespace that Kubernetes doesn't confine. */
import { parseNameList } from '@windlass/base';
import { type Diagnosis, runbook, toDiagnosis } from './diagnosis.ts';

type TeamNamespace = {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** Undefined: unknown, which isn't reported. */
  readonly hasQuota: boolean | undefined;
  readonly hasNetworkPolicy: boolean | undefined;
};

const waiverName = 'windlass.dev/waived-boundaries';

const boundaries = [
  {
    id: 'pod-security',
    label: 'Pod Security',
    effect: 'No Pod Security Standard is enforced, so Kubernetes admits privileged pods',
    isMissing: ({ labels }: TeamNamespace) =>
      (labels?.['pod-security.kubernetes.io/enforce'] ?? 'privileged') === 'privileged',
  },
  {
    id: 'quota',
    label: 'a ResourceQuota',
    effect: "Nothing limits the team's pods, volumes and Secrets",
    isMissing: ({ hasQuota }: TeamNamespace) => hasQuota === false,
  },
  {
    id: 'network-policy',
    label: 'a NetworkPolicy',
    effect: "Other teams' pods can connect to its pods and databases",
    isMissing: ({ hasNetworkPolicy }: TeamNamespace) => hasNetworkPolicy === false,
  },
] as const;

/** One warning, or none if each boundary is present, waived or unknown. */
export function diagnoseBoundaries(namespace: TeamNamespace): readonly Diagnosis[] {
  const { name, annotations } = namespace;
  const { names: waivedIds } = parseNameList(annotations?.[waiverName] ?? '');
  const waived = boundaries.filter(({ id }) => waivedIds.includes(id));
  const missing = boundaries.filter((each) => !waived.includes(each) && each.isMissing(namespace));
  if (missing.length === 0) return [];

  const waiver = [...waived, ...missing].map(({ id }) => id).join(',');
  const problem = toDiagnosis(
    { kind: 'windlass', name, namespace: name },
    {
      severity: 'warning',
      state: 'no-boundaries',
      since: null,
      title: `The namespace lacks ${new Intl.ListFormat('en-GB').format(missing.map(({ label }) => label))}`,
      causes: missing.map(({ effect }) => effect),
      advice: `The runbook shows how to add what is missing. If this is intended, run \`kubectl annotate --overwrite namespace ${name} ${waiverName}=${waiver}\``,
      next: [runbook('namespace-boundaries')],
    },
  );
  return [problem];
}
