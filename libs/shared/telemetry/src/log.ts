/** The log: one event per line, a constant name plus fields. Read next: fields.ts, text-line.ts. */
import { isatty } from 'node:tty';
import { escapeControls } from '@windlass/base';
import { pino } from 'pino';
import { type LogFields, type Plain, toPlainFields } from './fields.ts';
import { createLineOutput, type LineOutput } from './standard-output.ts';
import { formatTextLine } from './text-line.ts';
import { currentTraceparent } from './trace-context.ts';

export const LogLevel = { Debug: 'debug', Info: 'info', Warn: 'warn', Error: 'error' } as const;
export type LogLevel = (typeof LogLevel)[keyof typeof LogLevel];
export type LogFormat = 'json' | 'text';

/** @param msg name of the event, constant and in snake_case; variable data goes into the fields */
type LogEvent = (msg: string, fields?: LogFields) => void;

export type Log = {
  readonly debug: LogEvent;
  readonly info: LogEvent;
  readonly warn: LogEvent;
  readonly error: LogEvent;
  /** A log that adds these fields to every line. */
  readonly child: (fields: LogFields) => Log;
  /** Writes the buffered lines now, as far as the reader takes them. Never waits. */
  readonly flush: () => void;
};

type LogDestination = { readonly write: (line: string) => void };

export type LogOptions = {
  readonly app: string;
  readonly level: LogLevel;
  /** Null: text if standard output is a terminal, or else JSON. */
  readonly format: LogFormat | null;
  /** Receives whole lines. Default: standard output. */
  readonly destination?: LogDestination;
  /** Called with the number of lines that were dropped, because standard output isn't read. */
  readonly onDropped?: (lines: number) => void;
};

/** Lines are buffered up to this size, because one write per line is too slow. */
const batchBytes = 4_096;
/** Longest time that a line is buffered. */
const batchMs = 100;
/** Characters that wait for a stalled reader: about 10,000 lines. */
const bufferLengthMax = 2 * 1024 * 1024;
/** How long the exit waits for the reader: enough for a busy one, and far below grace periods. */
const exitWaitMs = 1_000;

/** Reserved keys. Fields with these names get a trailing underscore. */
const reservedKeys: ReadonlySet<string> = new Set(['level', 'time', 'app', 'msg', 'trace_id']);

/**
 * Creates the log of an app. Lines are written in order, and buffered for at most 100 ms. Errors,
 * `flush()` and the exit of the process write them immediately. On a terminal, nothing is buffered.
 * Only the exit waits for a stalled reader; see standard-output.ts.
 */
export function createLog(options: LogOptions): Log {
  const format = options.format ?? (isatty(1) ? 'text' : 'json');
  const output =
    options.destination === undefined
      ? openStandardOutput(options, format)
      : { write: options.destination.write, flush: () => undefined };
  // Users control many fields, and even JSON lines reach a terminal, with `kubectl logs`.
  const escaped = { write: (line: string) => output.write(escapeControls(line)) };
  const logger = pino(
    {
      level: options.level,
      base: { app: options.app },
      timestamp: () => `,"time":"${new Date().toISOString()}"`,
      formatters: { level: (level) => ({ level }) },
    },
    format === 'text' ? asText(escaped) : escaped,
  );
  return bind(logger, {}, output.flush);
}

function bind(logger: pino.Logger, bound: Readonly<Record<string, Plain>>, flush: () => void): Log {
  const event =
    (level: LogLevel): LogEvent =>
    (msg, fields) => {
      if (!logger.isLevelEnabled(level)) return;
      // The fields of the event come first, and override those of the log.
      const own = escapeReservedKeys(fields);
      logger[level]({ ...traceField(), ...own, ...bound, ...own }, msg);
      if (level === LogLevel.Error) flush();
    };
  return {
    debug: event(LogLevel.Debug),
    info: event(LogLevel.Info),
    warn: event(LogLevel.Warn),
    error: event(LogLevel.Error),
    child: (fields) => bind(logger, { ...bound, ...escapeReservedKeys(fields) }, flush),
    flush,
  };
}

function escapeReservedKeys(fields: LogFields | undefined): Record<string, Plain> {
  if (fields === undefined) return {};
  const plain = toPlainFields(fields);
  for (const key of Object.keys(plain)) {
    const value = plain[key];
    if (!reservedKeys.has(key) || value === undefined) continue;
    plain[`${key}_`] = value;
    delete plain[key];
  }
  return plain;
}

function traceField(): { readonly trace_id?: string } {
  const traceparent = currentTraceparent();
  return traceparent === null ? {} : { trace_id: traceparent.slice(3, 35) };
}

function openStandardOutput({ app, onDropped }: LogOptions, format: LogFormat): LineOutput {
  const output = createLineOutput({
    batchBytes: format === 'text' ? 0 : batchBytes,
    batchMs,
    bufferLengthMax,
    onDropped: (lines) => onDropped?.(lines),
    formatGap: (lines) => {
      const time = new Date().toISOString();
      const entry = { level: LogLevel.Warn, time, app, lines, msg: 'log_lines_dropped' };
      return format === 'text' ? formatTextLine(entry) : `${JSON.stringify(entry)}\n`;
    },
  });
  process.once('exit', () => output.drain(exitWaitMs));
  return output;
}

function asText(destination: LogDestination): LogDestination {
  return {
    write: (line) => {
      const entry: Record<string, Plain> = JSON.parse(line);
      destination.write(formatTextLine(entry));
    },
  };
}
