/** Two teams and a pool of previews in the stack's own cluster, for the examples in the guides. */
import { kubectl } from '../kubectl.ts';
import { getLogFile, type StackFolder } from '../state/folder.ts';
import type { Component } from '../supervisor/component.ts';
import { errorMessage } from '../system-errors.ts';
import { server } from './server-component.ts';

type ExampleTeam = {
  /** Also the name of its namespace. */
  readonly name: string;
  /** The users of each role. */
  readonly members: Readonly<Record<string, readonly string[]>>;
  readonly hosts: readonly string[];
};

export const shopTeam = {
  name: 'shop',
  members: {
    owner: ['ada', 'grace'],
    deployer: ['dennis'],
    responder: ['ken'],
    reader: ['barbara'],
  },
  hosts: ['*.shop.example.com'],
} as const;

export const exampleTeams: readonly ExampleTeam[] = [
  shopTeam,
  { name: 'blog', members: { owner: ['linus', 'grace'] }, hosts: [] },
];

/** The previews of the team `shop`. */
const examplePool = {
  name: 'shop-preview',
  count: 2,
  hours: 72,
  hosts: ['*.shop-preview.example.net'],
} as const;

export function toMemberAnnotations({ members }: ExampleTeam): Record<string, string> {
  const entries = Object.entries(members).map(([role, users]) => {
    const key = role === 'owner' ? 'windlass.dev/users' : `windlass.dev/${role}-users`;
    return [key, users.join()] as const;
  });
  return Object.fromEntries(entries);
}

/** Such as `owner: ada, grace; reader: barbara`. */
export function formatMembers({ members }: ExampleTeam): string {
  const roles = Object.entries(members).map(([role, users]) => `${role}: ${users.join(', ')}`);
  return roles.join('; ');
}

export const exampleTeamsName = 'teams';

export function exampleTeamsComponent(
  folder: StackFolder,
  cluster: { readonly kubeconfig: string; readonly apiServer: string },
): Component {
  return {
    ...server(exampleTeamsName, null, getLogFile(folder, exampleTeamsName)),
    after: [cluster.apiServer],
    runs: 'once',
    launch: () => {
      const exited = createMissing(cluster.kubeconfig).then(
        () => ({ clean: true, reason: 'done' }),
        (error: unknown) => ({ clean: false, reason: errorMessage(error) }),
      );
      return Promise.resolve({ process: null, exited, stop: () => exited.then(() => undefined) });
    },
    probe: () => Promise.resolve(null),
  };
}

/** Leaves existing namespaces alone, so that the user's changes survive a restart. */
async function createMissing(kubeconfig: string): Promise<void> {
  const { run, create } = kubectl({ isExternal: false, kubeconfig, context: null });
  const present = (await run('get', 'namespaces', '--output=name')).split('\n');
  for (const metadata of [...exampleTeams.map(toMetadata), ...listPoolMetadata()]) {
    if (present.includes(`namespace/${metadata.name}`)) continue;
    await create({ apiVersion: 'v1', kind: 'Namespace', metadata });
  }
}

function toMetadata(team: ExampleTeam) {
  const annotations = {
    ...toMemberAnnotations(team),
    'windlass.dev/groups': `${team.name}-developers`,
    // Simulated pods run no containers, so there is nothing to confine.
    'windlass.dev/waived-boundaries': 'pod-security,quota,network-policy',
    ...(team.hosts.length === 0 ? {} : { 'windlass.dev/hosts': team.hosts.join() }),
  };
  return { name: team.name, labels: { 'windlass.dev/team': team.name }, annotations };
}

function listPoolMetadata() {
  const { name, count, hours, hosts } = examplePool;
  const { labels, annotations } = toMetadata({ ...shopTeam, hosts });
  return Array.from({ length: count }, (_, index) => ({
    name: `${name}-${index + 1}`,
    labels: { ...labels, 'windlass.dev/pool': name },
    annotations: { ...annotations, 'windlass.dev/preview-hours': String(hours) },
  }));
}
