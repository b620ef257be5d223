/** Finds the Services of its own namespace that a deployment calls, from its plain variables and arguments. */
import { listOtherContainers } from '../pod/index.ts';
import type { DeploymentSpec } from './types.ts';

export type Call = {
  /** The name of the Service. */
  readonly service: string;
  /** Null if the text doesn't show it. */
  readonly port: number | null;
  /** Such as `the variable NOTIFY_URL`. Never the value, which may contain a password. */
  readonly place: string;
};

/** An optional scheme and login, a host, and an optional port. The bounds keep the search linear. */
const address =
  /(?<![\w./-])(?:([a-z][a-z\d+.-]{0,30}):\/{2,3}(?:[^\s/@]{0,256}@)?)?([a-z][a-z\d.-]{0,252})(?::(\d{1,5}))?(?![\w.-])/gi;

const schemePorts: ReadonlyMap<string, number> = new Map([
  ['http', 80],
  ['ws', 80],
  ['https', 443],
  ['wss', 443],
]);

/** In other variables, a word that equals the name of a Service is probably no host. */
const hostVariable = /(?:^|[_.-])(?:host|hostname|addr|address|server|endpoint)$/i;

export function listCalls(spec: DeploymentSpec, namespace: string): Call[] {
  const containers = [spec, ...listOtherContainers(spec).map(({ container }) => container)];
  const commands = [...containers, spec.release ?? {}, ...(spec.jobs ?? [])];
  const variables = containers.flatMap(({ env = [] }) => env);
  return [
    ...variables.flatMap(({ name, value = '', database }) =>
      database ? [] : findCalls(value, namespace, `the variable ${name}`, hostVariable.test(name)),
    ),
    ...commands
      .flatMap(({ command = [], args = [] }) => [...command, ...args])
      .flatMap((text) => findCalls(text, namespace, 'an argument', false)),
  ];
}

function findCalls(text: string, namespace: string, place: string, isHost: boolean): Call[] {
  return [...text.matchAll(address)].flatMap(([all, scheme, host = '', port]) => {
    const [service = '', ownNamespace = namespace, domain = 'svc'] = host.toLowerCase().split('.');
    const isAddress = Boolean(scheme ?? port) || host.includes('.svc') || (isHost && all === text);
    if (!isAddress || ownNamespace !== namespace || domain !== 'svc') return [];
    const usualPort = schemePorts.get(scheme?.toLowerCase() ?? '') ?? null;
    return { service, port: port === undefined ? usualPort : Number(port), place };
  });
}
