/**
 * A restored copy has its original's subscriptions and scheduled jobs. If they ran, the copy would
 * consume changes that are meant for the original, and repeat its jobs. So each copy starts with
 * parameters that stop them, and keeps those until a `reconfigure` names them.
 */
import type { SpecChange } from './operations.ts';
import type { DatabaseSpec } from './types.ts';

type Config = DatabaseSpec['config'];
type Stop = {
  readonly name: string;
  readonly value: string;
  readonly usual: string;
  readonly stops: string;
};

/** Without pg_cron, PostgreSQL accepts and ignores its parameter. */
const allStops: readonly Stop[] = [
  {
    name: 'max_logical_replication_workers',
    value: '0',
    usual: '4',
    stops: 'logical subscriptions',
  },
  { name: 'cron.launch_active_jobs', value: 'off', usual: 'on', stops: 'pg_cron jobs' },
];

export const stoppingParameters = allStops.map(({ name }) => name);

/** The parameters of a new copy of a PostgreSQL database. */
export function addStops(config: Config): Config {
  return withStops(config, allStops);
}

/** For a PUT. Its file may be a copy of the original's, so not even an explicit value resumes anything. */
export function keepStops(spec: DatabaseSpec, change: SpecChange): SpecChange {
  if (change.config === undefined) return change;
  return { ...change, config: withStops(change.config, listStops(spec)) };
}

/** For a single operation, which resumes what it names. */
export function keepUnnamedStops(spec: DatabaseSpec, change: SpecChange): SpecChange {
  const { config } = change;
  if (config === undefined) return change;
  const unnamed = listStops(spec).filter(({ name }) => findValue(config, name) === undefined);
  return { ...change, config: withStops(config, unnamed) };
}

/** Whether `keepStops` replaces one of these values. */
export function contradictsStops(spec: DatabaseSpec, config: Config): boolean {
  return listStops(spec).some(({ name, value }) => (findValue(config, name) ?? value) !== value);
}

/** Null if nothing is stopped. */
export function describeStops(spec: DatabaseSpec): string | null {
  const stops = listStops(spec);
  if (stops.length === 0) return null;
  const stopped = stops.map((each) => each.stops).join(' and ');
  const settings = stops.map(({ name, usual }) => `${name}=${usual}`).join(' and ');
  return `It is a restored copy, so any ${stopped} are stopped. If it replaces the original, halt the original, and then resume them with a reconfigure operation that sets ${settings}.`;
}

function listStops({ restoredFrom, config }: DatabaseSpec): readonly Stop[] {
  if (restoredFrom === null) return [];
  return allStops.filter(({ name, value }) => config[name] === value);
}

/** PostgreSQL ignores the case of a parameter's name. */
function findValue(config: Config, name: string): string | undefined {
  return Object.entries(config).find(([key]) => key.toLowerCase() === name)?.[1];
}

function withStops(config: Config, stops: readonly Stop[]): Config {
  const isStop = (key: string) => stops.some(({ name }) => name === key.toLowerCase());
  const others = Object.entries(config).filter(([key]) => !isStop(key));
  return Object.fromEntries([...others, ...stops.map(({ name, value }) => [name, value])]);
}
