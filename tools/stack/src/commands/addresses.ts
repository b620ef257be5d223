/** The addresses that `make run` prints at the end. */
import { relative } from 'node:path';
import { formatTable } from '@windlass/base';
import { acceptsAnyUser, localAdmin } from '../components/environment.ts';
import { exampleTeams, formatMembers } from '../components/example-teams.ts';
import { lockManagerAddresses } from '../components/lock-managers.ts';
import { withStandIns } from '../components/streams.ts';
import { withoutSecrets } from '../planning.ts';
import { loopbackHost } from '../ports/probe.ts';
import { repositoryDir, type StackFolder } from '../state/folder.ts';
import {
  appComponentNames,
  httpPortName,
  type ServerChoice,
  type StackPlan,
} from '../state/plan.ts';
import type { StackState } from '../state/state-file.ts';
import { describePartialStack } from '../systems.ts';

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
  const table = formatTable([
    ...(plan.only === null ? apiRows(folder, state) : []),
    ...serverRows('PostgreSQL', plan.postgres, describeDatabase(folder, connections.databaseUrl)),
    ...serverRows('NATS', plan.nats, connections.natsUrl),
    ...serverRows('locks (gRPC)', plan.lockmgr, lockManagerAddresses(plan).join(',')),
    ...serverRows('kubeconfig', plan.kubernetes, connections.kubeconfig),
    ...streamRows(plan),
    ...metricsRows(state),
    ['logs', relative(repositoryDir, folder.logs)],
  ]);
  if (plan.only === null) return table;
  return [
    ...table,
    ...describeLockClient(folder.stack, plan),
    ...describeStreamClient(state),
    '',
    describePartialStack(folder.stack, plan.only),
  ];
}

function apiRows({ stack }: StackFolder, state: StackState): string[][] {
  const api = getApiUrl(state);
  return [
    ['console', `${api}/console/`],
    ['command line', `${windlassCommand(stack)} status`],
    ['API', `${api}/api/v1`],
    ['Swagger UI', `${api}/swagger/index.html`],
    ...userRows(state.plan),
  ];
}

function serverRows(label: string, choice: ServerChoice, own: string | null): string[][] {
  if (choice.kind === 'none') return [];
  return [[label, choice.kind === 'external' ? choice.shown : (own ?? 'not running')]];
}

function metricsRows(state: StackState): string[][] {
  const { plan } = state;
  const others = appComponentNames(plan)
    .filter((name) => name !== 'api' && name !== 'app')
    .map((name) => `http://${loopbackHost}:${plan.ports[httpPortName(name)]}/metrics (${name})`);
  const urls = plan.only === null ? [`${getApiUrl(state)}/metrics`, ...others] : others;
  return urls.map((url, index) => [index === 0 ? 'metrics' : '', url]);
}

function describeLockClient(stack: string, plan: StackPlan): string[] {
  if (plan.lockmgr.kind !== 'own') return [];
  return [
    '',
    'To run a command with a lock:',
    '',
    `  ${windlassCommand(stack)} lock run report -- printenv WINDLASS_LOCK_TOKEN`,
    '',
    'To take locks in your own program, set this variable, and follow docs/locks/README.md:',
    '',
    `  export LOCKS_ADDRESS=${lockManagerAddresses(plan).join(',')}`,
  ];
}

function describeStreamClient({ plan }: StackState): string[] {
  if (plan.aws.kind !== 'own') return [];
  const { KINESIS_IS_STAND_IN: _onlyForScripts, ...variables } = withStandIns({}, plan.ports);
  return [
    '',
    'To read the stream in your own program, set these variables, and follow docs/streams/nodejs.md:',
    '',
    ...Object.entries(variables).map(([name, value]) => `  export ${name}=${value}`),
    '',
    'To read the records that the workers have stored in NATS, follow docs/streams/README.md.',
  ];
}
