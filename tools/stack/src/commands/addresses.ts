/** The addresses that `make run` prints at the end. */
import { relative } from 'node:path';
import { formatTable } from '@windlass/base';
import { acceptsAnyUser, localAdmin } from '../components/environment.ts';
import { exampleTeams, formatMembers } from '../components/example-teams.ts';
import { lockManagerAddresses } from '../components/lock-managers.ts';
import { withoutSecrets } from '../planning.ts';
import { loopbackHost } from '../ports/probe.ts';
import { repositoryDir, type StackFolder } from '../state/folder.ts';
import { appComponentNames, httpPortName, type StackPlan } from '../state/plan.ts';
import type { StackState } from '../state/state-file.ts';

export function getApiUrl(state: StackState): string {
  return `http://${loopbackHost}:${state.plan.ports.api}`;
}

/** How to start the command line for this stack. */
export function windlassCommand(stack: string): string {
  return `${stack === 'default' ? '' : `STACK=${stack} `}tools/bin/windlass`;
}

function streamRows(plan: StackPlan): string[][] {
  if (!plan.streams) return [];
  const { aws, ports } = plan;
  if (aws.kind === 'external') return [['streams', aws.shown]];
  return [
    ['Kinesis', `http://${loopbackHost}:${ports.kinesis}`],
    ['DynamoDB', `http://${loopbackHost}:${ports.dynamodb}`],
  ];
}

function userRows(plan: StackPlan): string[][] {
  if (!acceptsAnyUser(process.env)) return [];
  const teams = exampleTeams.map((team) => [`team ${team.name}`, formatMembers(team)]);
  const admins = process.env['ADMIN_USERS'] ?? localAdmin;
  return [
    [
      'users',
      `any name in WINDLASS_USER or X-User-ID, with groups in X-User-Groups; admins: ${admins}`,
    ],
    ...(plan.kubernetes.kind === 'own' ? teams : []),
  ];
}

function describeDatabase({ stateFile }: StackFolder, url: string | null): string | null {
  return url && `${withoutSecrets(url)} (credentials: ${relative(repositoryDir, stateFile)})`;
}

export function addressLines(folder: StackFolder, state: StackState): string[] {
  const { plan, connections } = state;
  const api = getApiUrl(state);
  const named = (choice: typeof plan.postgres, own: string | null) =>
    choice.kind === 'external' ? choice.shown : (own ?? 'not running');
  return formatTable([
    ['console', `${api}/console/`],
    ['command line', `${windlassCommand(folder.stack)} status`],
    ['API', `${api}/api/v1`],
    ['Swagger UI', `${api}/swagger/index.html`],
    ...userRows(plan),
    ['PostgreSQL', named(plan.postgres, describeDatabase(folder, connections.databaseUrl))],
    ['NATS', named(plan.nats, connections.natsUrl)],
    ['locks (gRPC)', named(plan.lockmgr, lockManagerAddresses(plan).join(','))],
    ['kubeconfig', named(plan.kubernetes, connections.kubeconfig)],
    ...streamRows(plan),
    ['metrics', `${api}/metrics`],
    ...appComponentNames(plan)
      .filter((name) => name !== 'api' && name !== 'app')
      .map((name) => [
        '',
        `http://${loopbackHost}:${plan.ports[httpPortName(name)]}/metrics (${name})`,
      ]),
    ['logs', relative(repositoryDir, folder.logs)],
  ]);
}
