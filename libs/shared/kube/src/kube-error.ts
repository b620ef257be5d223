/**
 * The only error of this adapter: the response of Kubernetes, or why there was none. error-table.ts
 * decides what to do about it.
 */
import { type KubeStatus, parseQuotaProblem, type QuotaProblem } from '@windlass/kube-model';
import { errorCausesMax, errorMessageCharactersMax } from './limits.ts';

/** Our own reasons, for calls without a usable response. The values are metric labels. */
export const NoResponse = {
  /** The connection was refused or reset, or couldn't be opened. */
  ConnectionFailed: 'ConnectionFailed',
  /** There was no complete response before the call's deadline. */
  DeadlineExceeded: 'DeadlineExceeded',
  /** The caller's signal aborted the call. */
  Aborted: 'Aborted',
  /** The response isn't from Kubernetes, or is incomplete: truncated JSON, or a proxy's page. */
  MalformedResponse: 'MalformedAnswer',
  /** A list shows an older state than a previous response. */
  StaleResponse: 'StaleAnswer',
  /** The response is larger than the limit. */
  ResponseTooLarge: 'AnswerTooLarge',
  /** No credentials: a file, plugin or token endpoint failed. */
  CredentialsFailed: 'CredentialsFailed',
} as const;
export type NoResponse = (typeof NoResponse)[keyof typeof NoResponse];

export type KubeErrorCause = {
  /** Path in the object, such as spec.template.spec.containers[0].image. Empty if unknown. */
  readonly field: string;
  /** Such as FieldValueInvalid or FieldManagerConflict. */
  readonly reason: string;
  readonly message: string;
};

export type KubeErrorInput = {
  /** The call that failed, such as `apply deployments default/web`. */
  readonly operation: string;
  /** HTTP status. 0 if there was no response. */
  readonly status: number;
  /** The reason from Kubernetes, one of NoResponse, or empty if the response has none. */
  readonly reason: string;
  readonly message: string;
  /** What to do about it, in whole sentences. The error's message ends with it. */
  readonly advice?: string | null;
  readonly causes?: readonly KubeErrorCause[];
  /** What the response is about. Null if it names no object. */
  readonly about?: 'object' | 'other' | null;
  readonly retryAfterMs?: number | null;
  /** Error code of the socket or of TLS, such as ECONNRESET. */
  readonly code?: string | null;
};

export class KubeError extends Error {
  override readonly name = 'KubeError';
  readonly operation: string;
  readonly status: number;
  readonly reason: string;
  /** The message without our advice. Match only this one, for what Kubernetes has no reason for. */
  readonly originalMessage: string;
  /** Null unless a ResourceQuota has rejected the object. */
  readonly quota: QuotaProblem | null;
  readonly causes: readonly KubeErrorCause[];
  /**
   * Whether the response is about the requested kind of object, or about another one: a missing
   * namespace isn't a missing object. Null if it names none.
   */
  readonly about: 'object' | 'other' | null;
  readonly retryAfterMs: number | null;
  readonly code: string | null;

  constructor(input: KubeErrorInput, options?: ErrorOptions) {
    const { message, advice = null } = input;
    super(truncate(advice === null ? message : `${message}. ${advice}`), options);
    this.originalMessage = truncate(message);
    this.quota = parseQuotaProblem(message);
    this.operation = input.operation;
    this.status = input.status;
    this.reason = input.reason;
    this.causes = (input.causes ?? []).slice(0, errorCausesMax);
    this.about = input.about ?? null;
    this.retryAfterMs = input.retryAfterMs ?? null;
    this.code = input.code ?? null;
  }
}

/** Describes a call, for its errors, span and metrics. */
export type CallSubject = {
  /** get, list, create, … */
  readonly verb: string;
  /** Plural of the resource. `version` for the call without a resource. */
  readonly resource: string;
  /** Kind of the objects. Empty if there is none. */
  readonly kind: string;
  /** `namespace/name`, or empty. */
  readonly target: string;
};

function describeCall(subject: CallSubject): string {
  return `${subject.verb} ${subject.resource} ${subject.target}`.trim();
}

/** The error for an unsuccessful response. */
export function errorFromResponse(
  subject: CallSubject,
  status: number,
  headers: Readonly<Record<string, unknown>>,
  body: string,
): KubeError {
  return errorFromStatus(subject, status, parseStatus(body), {
    retryAfterMs: retryAfterMs(headers['retry-after']),
    text: body,
  });
}

/** For a patch with an unknown field, Kubernetes quotes the whole object, so the cause would be truncated. */
const quotedObject = /^ "" is invalid: patch: Invalid value: .*: (?=strict decoding error: )/s;

/** The error for a Status object of Kubernetes, from a response or from a watch. */
export function errorFromStatus(
  subject: CallSubject,
  httpStatus: number,
  status: KubeStatus | null,
  fallback: { readonly retryAfterMs: number | null; readonly text: string },
): KubeError {
  const details = status?.details;
  const retryAfterSeconds = details?.retryAfterSeconds;
  const text = fallback.text.trim();
  const reported = status?.message ?? (text === '' ? `HTTP status ${httpStatus}` : text);
  const message = reported.replace(quotedObject, '');
  return new KubeError({
    operation: describeCall(subject),
    status: status?.code ?? httpStatus,
    reason: status?.reason ?? '',
    message,
    advice: findAdvice(message),
    causes: (details?.causes ?? []).map((cause) => ({
      field: cause.field ?? '',
      reason: cause.reason ?? '',
      message: cause.message ?? '',
    })),
    about: classifyDetails(subject, details),
    retryAfterMs:
      fallback.retryAfterMs ??
      (typeof retryAfterSeconds === 'number' ? retryAfterSeconds * 1_000 : null),
  });
}

/** How Kubernetes denies a request. The message names the account and the permission. */
const denial = / is forbidden: User "[^"]*" cannot /;

/** A missing permission, unlike the 403 of a quota or an admission policy. */
export function isDenied(error: unknown): error is KubeError & { readonly status: 403 } {
  return error instanceof KubeError && error.status === 403 && denial.test(error.originalMessage);
}

function findAdvice(message: string): string | null {
  if (parseQuotaProblem(message) === 'exceeded')
    return 'Free up room in the namespace, or ask an admin to raise its ResourceQuota.';
  if (!denial.test(message)) return null;
  const [, subresource] = /resource "pods\/(exec|portforward)"/.exec(message) ?? [];
  const value = subresource?.replace('forward', 'Forward') ?? 'databases';
  const advice = message.includes('resource "secrets"')
    ? 'set rbac.secrets=true in the charts of the API and the worker (or of the single pod), and list the namespace in rbac.namespaces'
    : `check rbac.${value} and rbac.namespaces in its charts`;
  return `An admin must grant Windlass this permission: ${advice}.`;
}

/** The error if there was no usable response. */
export function errorWithoutResponse(
  subject: CallSubject,
  reason: NoResponse,
  message: string,
  cause?: unknown,
): KubeError {
  const operation = describeCall(subject);
  const code = findSystemCode(cause);
  const input = { operation, status: 0, reason, message: `${operation}: ${message}`, code };
  return new KubeError(input, cause === undefined ? undefined : { cause });
}

/** Label for an error in metrics. Never the error's text, because labels need few values. */
export function toCodeLabel(error: KubeError): string {
  return error.status === 0 ? error.reason : String(error.status);
}

/** This field contains the resource in some responses, and the kind in others. */
function classifyDetails(
  subject: CallSubject,
  details: KubeStatus['details'],
): 'object' | 'other' | null {
  if (details?.name === undefined || details.kind === undefined) return null;
  const names = [subject.resource, subject.kind];
  return names.includes(details.kind) ? 'object' : 'other';
}

/** Null if the text isn't a Status, such as a proxy's page or truncated JSON. */
function parseStatus(body: string): KubeStatus | null {
  if (!body.startsWith('{')) return null;
  try {
    const parsed: KubeStatus = JSON.parse(body);
    return parsed.kind === 'Status' ? parsed : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** Retry-After in whole seconds. Kubernetes never sends a date. */
function retryAfterMs(header: unknown): number | null {
  if (typeof header !== 'string' || !/^\d{1,6}$/.test(header)) return null;
  return Number(header) * 1_000;
}

function findSystemCode(cause: unknown): string | null {
  if (!(cause instanceof Error) || !('code' in cause)) return null;
  return typeof cause.code === 'string' ? cause.code : null;
}

function truncate(message: string): string {
  if (message.length <= errorMessageCharactersMax) return message;
  return `${message.slice(0, errorMessageCharactersMax - 1)}…`;
}
