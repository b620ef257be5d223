/** The errors that the use cases of databases throw. */

import { fail, ok, type Result, unreachable } from '@windlass/base';
import {
  type Advice,
  adviseCreateAgain,
  adviseRecreate,
  prepend,
  toAdvice,
} from '@windlass/database-model/diagnosis';
import {
  type AcceptedPut,
  type DatabaseRecord,
  DatabaseStatus,
  type PutDatabaseOutcome,
} from '@windlass/database-store';
import { type FieldProblem, WindlassError } from '@windlass/errors';
import { formatIdentifier, shortName } from '@windlass/team-model';
import { payloadMismatch, toQuotaError } from '../common/use-cases/errors.ts';

type Rejection = Exclude<PutDatabaseOutcome, AcceptedPut>;

/**
 * Returns a step's error as a value. The step can then run before a transaction, which decides
 * whether the error matters.
 */
export function toResult<Value>(step: Promise<Value>): Promise<Result<Value, unknown>> {
  return step.then(ok, fail);
}

export function toError(outcome: Rejection, name: string): WindlassError {
  switch (outcome.kind) {
    case 'payload-mismatch':
      return payloadMismatch();
    case 'queue-full': {
      const detail = `${outcome.limit} operations on this database are already waiting.`;
      return new WindlassError('queue-full', detail);
    }
    case 'quota-exceeded':
      return outcome.quota === 'databasesMax'
        ? toQuotaError(outcome, 'name', 'databases')
        : toQuotaError(outcome, 'storage', 'bytes in total');
    case 'name-taken': {
      const { text, next } = describeNameTaken(name, outcome.own);
      const fields = [{ field: 'name', message: 'is taken' }];
      return new WindlassError('identifier-taken', text, { fields, next });
    }
    case 'resource-taken': {
      const holder = formatIdentifier(outcome.holder.name);
      const detail =
        outcome.holder.status === DatabaseStatus.Present
          ? `Windlass already manages this resource as the database ${holder}.`
          : `The deleted database ${holder} had a resource with this name. Their backups would be mixed up, so the name can't be used again in this namespace.`;
      return new WindlassError('conflict', detail);
    }
    case 'deleting': {
      const detail = `${shortName(name)} is being deleted. Try again when the deletion has finished.`;
      return new WindlassError('deletion-in-progress', detail);
    }
    case 'deleted-since': {
      const detail = `${shortName(name)} was deleted after this request. To create it again, send a new X-Request-ID.`;
      return new WindlassError('conflict', detail);
    }
    default:
      return unreachable(outcome);
  }
}

function describeNameTaken(name: string, own: DatabaseRecord | null): Advice {
  if (own === null) return toAdvice('The name is taken.');
  if (own.name !== name) {
    return toAdvice(
      `In the namespace ${own.namespace}, this name belongs to the database ${own.name}. Use that form of the name, or choose another one.`,
    );
  }
  if (own.status === DatabaseStatus.Present) {
    const present = `The database ${shortName(own.name)} already exists.`;
    return own.health === 'missing'
      ? prepend(`${present} Its resource is missing in the cluster.`, adviseRecreate(own))
      : toAdvice(present);
  }
  const state = `The database ${shortName(own.name)} is deleted, but its data is kept.`;
  return prepend(`${state} For a new database, choose another name.`, adviseCreateAgain(own));
}

export function toConflict({ text, next }: Advice): WindlassError {
  return new WindlassError('conflict', text, { next });
}

export function invalidChange(
  fields: readonly FieldProblem[],
  next?: Advice['next'],
): WindlassError {
  const detail = 'This change to the database is not possible.';
  return new WindlassError('validation-failed', detail, { fields, next });
}

export function noDatabase(name: string): WindlassError {
  return new WindlassError('not-found', `There is no database ${formatIdentifier(name)}.`);
}

export function noOperation(id: string): WindlassError {
  return new WindlassError('not-found', `There is no operation ${id}.`);
}
