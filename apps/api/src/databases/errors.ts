/** Converts a refused change of a database into an error. */
import { unreachable } from '@windlass/base';
import {
  type AcceptedPut,
  type DatabaseRecord,
  DatabaseStatus,
  type PutDatabaseOutcome,
} from '@windlass/database-store';
import { WindlassError } from '@windlass/errors';
import { payloadMismatch, versionMismatch } from '../use-cases/errors.ts';

type Rejection = Exclude<PutDatabaseOutcome, AcceptedPut>;

/** The error for the client. */
export function toRejectionError(outcome: Rejection, name: string): unknown {
  switch (outcome.kind) {
    case 'payload-mismatch':
      return payloadMismatch();
    case 'not-found':
      return noDatabase(name);
    case 'version-mismatch':
      return versionMismatch(outcome.version);
    case 'queue-full': {
      const detail = `${outcome.limit} operations on this database are already waiting.`;
      return new WindlassError('queue-full', detail);
    }
    case 'quota-exceeded': {
      const [field, message] =
        outcome.quota === 'databasesMax'
          ? ['name', `would exceed your limit of ${outcome.limit} databases`]
          : ['storage', `would exceed your limit of ${outcome.limit} bytes in total`];
      return new WindlassError('quota-exceeded', 'This would exceed your quota.', {
        fields: [{ field, message, limit: outcome.limit }],
      });
    }
    case 'name-taken':
      return new WindlassError('identifier-taken', describeNameTaken(outcome.own), {
        fields: [{ field: 'name', message: 'is taken' }],
      });
    case 'busy': {
      const detail = `${outcome.name} is still being deleted. Try again when this operation has ended.`;
      return new WindlassError('conflict', detail);
    }
    case 'deleting': {
      const detail = `${name} is being deleted. Try again when this operation has ended.`;
      return new WindlassError('deletion-in-progress', detail);
    }
    case 'deleted-since': {
      const detail = `${name} was deleted after this request. To create it again, send a new X-Request-ID.`;
      return new WindlassError('conflict', detail);
    }
    case 'absent':
      return new WindlassError('version-mismatch', `There is no database ${name} to match.`);
    case 'exists':
      return new WindlassError('version-mismatch', `The database ${name} already exists.`, {
        extra: { version: outcome.version },
      });
    case 'refused':
      return outcome.error;
    default:
      return unreachable(outcome);
  }
}

export function adviseRecreate(name: string): string {
  return `\`windlass db recreate ${name}\` creates it again, with the remaining data.`;
}

/** For a deleted database whose data is kept. */
export function adviseCreateAgain({ name, engine, namespace }: DatabaseRecord): string {
  return `To use its data, run \`windlass db create ${name} --engine ${engine} --namespace ${namespace}\`.`;
}

function describeNameTaken(own: DatabaseRecord | null): string {
  if (own === null) return 'The name is taken.';
  if (own.status === DatabaseStatus.Present) {
    const present = `The database ${own.name} already exists.`;
    return own.health === 'missing'
      ? `${present} Its resource is missing in the cluster. ${adviseRecreate(own.name)}`
      : present;
  }
  return `The database ${own.name} is deleted, but its data is kept. ${adviseCreateAgain(own)} For a new database, choose another name.`;
}

export function noDatabase(name: string): WindlassError {
  return new WindlassError('not-found', `There is no database ${name}.`);
}

export function noOperation(id: string): WindlassError {
  return new WindlassError('not-found', `There is no operation ${id}.`);
}
