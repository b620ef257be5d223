import { DriverAdapterError } from '@prisma/driver-adapter-utils';
import { isTransient, WindlassError } from '@windlass/errors';
import { DatabaseError } from 'pg';
import { describe, expect, it } from 'vitest';
import { convertError } from './errors.ts';

function serverError(code: string): DatabaseError {
  const error = new DatabaseError('message', 1, 'error');
  error.code = code;
  error.severity = 'ERROR';
  return error;
}

describe('convertError', () => {
  it.each([
    '08006',
    '53300',
    '57014',
    '57P01',
    '57P02',
    '57P03',
    '25006',
    '40001',
    '40P01',
    '55P03',
  ])('treats SQLSTATE %s as transient, with its cause', (code) => {
    const error = serverError(code);
    const sorted = convertError(error);
    expect(sorted).toMatchObject({ code: 'unavailable', cause: error });
    expect(isTransient(sorted)).toBe(true);
  });

  it.each(['23505', '23514', '42601', '22003', '55000'])('lets SQLSTATE %s through', (code) => {
    const error = serverError(code);
    expect(convertError(error)).toBe(error);
  });

  it.each([
    'timeout exceeded when trying to connect',
    'Query read timeout',
    'Connection terminated unexpectedly',
    'Connection terminated due to connection timeout',
    'Client has encountered a connection error and is not queryable',
    'Cannot use a pool after calling end on the pool',
  ])('treats "%s" as transient', (message) => {
    expect(convertError(new Error(message))).toMatchObject({ code: 'unavailable' });
  });

  it('treats a database that accepts no connections as transient', () => {
    const error = Object.assign(serverError('55000'), { severity: 'FATAL' });
    expect(convertError(error)).toMatchObject({ code: 'unavailable' });
  });

  it('treats system errors as transient, also in an AggregateError', () => {
    const refused = Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    expect(convertError(refused)).toMatchObject({ code: 'unavailable' });
    expect(convertError(new AggregateError([refused, refused]))).toMatchObject({
      code: 'unavailable',
    });
  });

  it('unwraps errors that went through Prisma', () => {
    const driverAdapterError = new DriverAdapterError({ kind: 'ConnectionClosed' });
    const closed = Object.assign(new Error('prisma'), {
      code: 'P2010',
      meta: { driverAdapterError },
    });
    expect(convertError(closed)).toMatchObject({ code: 'unavailable' });
    const timedOut = Object.assign(new Error('prisma'), { code: 'P2028' });
    expect(convertError(timedOut)).toMatchObject({ code: 'unavailable' });
  });

  it('reports text that can not be stored as an error of the caller', () => {
    for (const code of ['22021', '22P05']) {
      expect(convertError(serverError(code))).toMatchObject({ code: 'validation-failed' });
    }
  });

  it('does not change bugs and errors that are already classified', () => {
    for (const error of [new TypeError('bug'), new WindlassError('conflict', 'x'), 'text']) {
      expect(convertError(error)).toBe(error);
    }
  });
});
