/** Windlass as teams use it: with their namespaces, secrets and CloudNativePG. */
import { eventually } from '@windlass/testkit';
import { afterAll, beforeAll, expect } from 'vitest';
import { installOperator } from './cloudnative-pg.ts';
import { createNamespace, kubectl } from './cluster.ts';
import { installSinglePod, installTables } from './install.ts';
import { settings } from './settings.ts';
import { connectWindlass, type Windlass } from './windlass.ts';

/** Registers the hooks of a suite. `shop-prod` belongs to the team `shop`. */
export function installForTeams(
  namespaces: readonly string[],
  ...helmArgs: readonly string[]
): void {
  let removeOperator: (() => Promise<void>) | undefined;
  beforeAll(async () => {
    [removeOperator] = await Promise.all([
      installOperator(),
      installTables(),
      ...namespaces.map(createTeamNamespace),
    ]);
    await installWindlass(namespaces, ...helmArgs);
  });
  afterAll(async () => {
    if (!settings.keep) await removeOperator?.();
  });
}

/** Needs `installTables`, and the namespaces. */
export function installWindlass(
  namespaces: readonly string[],
  ...helmArgs: readonly string[]
): Promise<void> {
  return installSinglePod(
    '--set=rbac.databases=true,rbac.secrets=true',
    `--set=rbac.namespaces={default,${namespaces.join(',')}}`,
    ...helmArgs,
  );
}

/** The command line of the only member of this namespace's team. */
export async function connectMember(namespace: string): Promise<Windlass> {
  const member = await connectWindlass('windlass', getMember(namespace));
  await eventually(async () => expect(await member.succeed('whoami')).toContain(namespace));
  return member;
}

export async function createTeamNamespace(name: string): Promise<void> {
  await createNamespace(name);
  await kubectl(
    'annotate',
    'namespace',
    name,
    `windlass.dev/users=${getMember(name)}`,
    'windlass.dev/waived-boundaries=pod-security,quota,network-policy',
  );
  await kubectl('label', 'namespace', name, `windlass.dev/team=${getTeam(name)}`);
}

const getTeam = (namespace: string) => namespace.split('-')[0];
const getMember = (namespace: string) => `${getTeam(namespace)}-developer`;
