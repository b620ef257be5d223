/** The plan of a start: the stack's ports, and which of the user's servers it uses. */
import type { Only } from '../systems.ts';

/** The listeners for which the stack chooses a port. */
export const portNames = [
  'app',
  'api',
  'worker',
  'watcher',
  'reconciler',
  'lockmgr',
  'lockmgr-http',
  'postgres',
  'nats',
  'kubernetes',
  'operator',
  'kinesis',
  'dynamodb',
  'streams',
] as const;
export type PortName = (typeof portNames)[number];

/** The parts of the single pod (`app`). By default, each part is a separate app. */
export const partNames = ['api', 'worker', 'watcher', 'reconciler'] as const;
export type PartName = (typeof partNames)[number];

/** The apps, in the order in which they are listed. */
export const appNames = ['app', ...partNames, 'lockmgr'] as const;
export type AppName = (typeof appNames)[number];

/** Apps that can have several copies: `worker`, `worker-2`, … */
export type CopiedApp = Exclude<AppName, 'api' | 'reconciler'>;

/** The operator for databases: a stand-in for KubeDB, or the real CloudNativePG. */
export const operatorNames = ['kubedb', 'cloudnative-pg'] as const;
export type OperatorName = (typeof operatorNames)[number];

/** The stack's own server, the user's, or none. `shown` is its address without secrets. */
export type ServerChoice =
  | { readonly kind: 'own' }
  | { readonly kind: 'external'; readonly shown: string }
  | { readonly kind: 'none' };

export type StackPlan = {
  /** tools/bin/kubectl looks for this list in the state file. */
  readonly only: Only;
  /**
   * Ports by component. 0 means that the stack doesn't listen, for example because the user has
   * this server. `api` is also the port of the single pod, which serves the API. Further copies of
   * an app exist if they have a port here: `worker-2`, … The port of a lock manager is for gRPC;
   * its other ports are under httpPortName() and regionPortName().
   */
  readonly ports: Readonly<Record<PortName, number>> & Readonly<Record<string, number>>;
  /** Preferred ports that were in use. */
  readonly moved: readonly {
    readonly name: string;
    readonly from: number;
    readonly to: number;
  }[];
  readonly postgres: ServerChoice;
  readonly nats: ServerChoice;
  readonly kubernetes: ServerChoice;
  readonly lockmgr: ServerChoice;
  /**
   * Null until a start has chosen one. Not used with the user's own cluster, which has its own
   * operator or none.
   */
  readonly operator: OperatorName | null;
  /** The stack's own NATS writes each message to disk before it acknowledges it. */
  readonly natsSyncsAlways: boolean;
  /** Kinesis and DynamoDB. */
  readonly aws: ServerChoice;
  /** False: no stream and no consumers. */
  readonly streams: boolean;
  /** The setting READY_DEADLINE_MS. */
  readonly readyDeadlineMs: number;
};

/** Name of the port for probes and metrics. Lock managers have another one for gRPC. */
export function httpPortName(component: string): string {
  return getComponentApp(component) === 'lockmgr' ? `${component}-http` : component;
}

/** Name of the port on which other regions reach this lock manager's region. */
export function regionPortName(component: string): string {
  return `${component}-region`;
}

/** The app of a component, such as worker for `worker-2`. Null if the component isn't an app. */
export function getComponentApp(name: string): AppName | null {
  const [, app, number] = /^([a-z]+)(?:-([2-9]))?$/.exec(name) ?? [];
  const known = appNames.find((each) => each === app) ?? null;
  const isAlone = known === 'api' || known === 'reconciler';
  return isAlone && number !== undefined ? null : known;
}

/** The components of the plan that are apps, including copies. */
export function appComponentNames({ ports }: Pick<StackPlan, 'ports'>): string[] {
  const planned = Object.entries(ports).flatMap(([name, port]) =>
    port > 0 && getComponentApp(name) !== null ? [name] : [],
  );
  const apps = appNames.filter((app) => app !== 'api' || ports.app === 0);
  return apps.flatMap((app) => planned.filter((name) => getComponentApp(name) === app).sort());
}

/** The name of an app's copy. The first one has the number 1. */
export function copyName(app: AppName, number: number): string {
  return number === 1 ? app : `${app}-${number}`;
}

/** Components that work without a cluster, except apps. */
const withoutCluster: ReadonlySet<string> = new Set([
  'postgres',
  'nats',
  'migrations',
  'kinesis',
  'dynamodb',
  'aws',
]);

/** True if a component is part of the cluster, or can't work without it. */
export function needsCluster(name: string): boolean {
  const app = getComponentApp(name);
  if (app === null) return !withoutCluster.has(name);
  return app === 'worker' || app === 'watcher' || app === 'reconciler';
}

/** `make run` passes the plan to the supervisor in this environment variable, as JSON. */
export const planVariable = 'WINDLASS_STACK_PLAN';
