/** Chooses a user's next request, from what the API shows about the database. Pure. */
import type { Random } from '@windlass/base';
import type { Engine, OperationType } from '@windlass/database-model';
import { type ApiRequest, getField } from '../api.ts';

/** A database as its user sees it. */
export type View = {
  readonly status: string;
  readonly health: string;
  readonly version: string | null;
  readonly isHalted: boolean;
};

export type Command = {
  readonly type: OperationType;
  readonly method: ApiRequest['method'];
  readonly path: string;
  readonly body: Readonly<Record<string, unknown>> | null;
};

export type Subject = { readonly name: string; readonly engine: Engine };

/** Pods are the most expensive part of a run. */
const replicasMax = 3;

/** @param storage more than in any earlier request, because volumes can't shrink */
export function chooseCommand(
  subject: Subject,
  view: View | null,
  storage: string,
  random: Random,
): Command {
  const { name, engine } = subject;
  const creation = (version: string | null): Command => {
    const body = { name, engine, storage, ...(version === null ? {} : { version }) };
    return { type: 'create', method: 'POST', path: '/databases', body };
  };
  if (view === null) return creation(null);
  const operation = (type: OperationType, fields: Command['body'] = null): Command => {
    const path = `/databases/${name}/operations`;
    return { type, method: 'POST', path, body: { type, ...fields } };
  };
  const removal = deletion(name, random.chance(0.5));
  if (view.status === 'deleted') return random.chance(0.6) ? creation(view.version) : removal;
  if (random.chance(0.12)) return removal;
  if (view.health === 'missing') return operation('recreate');
  if (view.isHalted) return operation('resume');
  const replicas = engine === 'postgres' ? random.integer(1, replicasMax) : 1;
  return random.pick([
    operation('scale', { replicas }),
    operation('scale', { replicas }),
    operation('grow', { storage }),
    operation('resize', { cpu: `${random.integer(1, 20) * 100}m` }),
    operation('restart'),
    operation('rotate-credentials'),
    operation('halt'),
  ]);
}

export function deletion(name: string, removesData: boolean): Command {
  const path = `/databases/${name}${removesData ? '?data=delete' : ''}`;
  return { type: 'delete', method: 'DELETE', path, body: null };
}

export function toView(body: unknown): View {
  const spec = getField(body, 'spec');
  const version = getField(spec, 'version');
  return {
    status: String(getField(body, 'status')),
    health: String(getField(body, 'healthStatus')),
    version: typeof version === 'string' ? version : null,
    isHalted: getField(spec, 'halted') === true,
  };
}
