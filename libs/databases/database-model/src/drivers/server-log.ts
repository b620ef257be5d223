/**
 * Reads from the log of a CloudNativePG pod whether PostgreSQL has new parameters. The operator's status
 * doesn't show this: see docs/design-decisions/0049-done-means-the-server-has-it.md.
 */
import { asString, field, parseJson } from './fields.ts';

export type ServerState =
  /** unknown: the log shows nothing yet. */
  | { readonly kind: 'unknown' | 'needs-restart' | 'applied' }
  | { readonly kind: 'rejected'; readonly message: string };

/** A parameter that was written together with the others. No other write has its value. */
export type Marker = { readonly value: string; readonly writtenAt: Date };

/** SQLSTATE cant_change_runtime_param */
const needsRestartCode = '55P02';
/** SQLSTATE invalid_parameter_value and undefined_object */
const rejectedCodes = ['22023', '42704'];

/** @param log lines of JSON; those from before the write are ignored */
export function readServerLog(log: string, marker: Marker): ServerState {
  let state: ServerState = { kind: 'unknown' };
  for (const line of log.split('\n')) {
    const entry = parseJson(line);
    // Sessions log the same errors, for a SET.
    if (field(entry, 'record', 'backend_type') !== 'postmaster') continue;
    if (Date.parse(asString(field(entry, 'ts'))) < marker.writtenAt.getTime()) continue;
    const code = asString(field(entry, 'record', 'sql_state_code'));
    const message = asString(field(entry, 'record', 'message'));
    if (rejectedCodes.includes(code)) return { kind: 'rejected', message };
    if (code === needsRestartCode) state = { kind: 'needs-restart' };
    else if (message.includes('ready to accept')) state = { kind: 'applied' };
    else if (message.includes(marker.value) && state.kind === 'unknown')
      state = { kind: 'applied' };
  }
  return state;
}
