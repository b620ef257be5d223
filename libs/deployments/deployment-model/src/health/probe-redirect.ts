/**
 * Explains an HTTP probe that the application redirects to HTTPS.
 *
 * The kubelet follows a redirect to the same host, and only reports the error of the last request.
 * So the sign of a redirect is an https URL in the failure of a probe that starts with plain HTTP.
 * A redirect to another host isn't followed, and counts as a success.
 */
import type { Container, KubeEvent, Probe } from '@windlass/kube-model';

const probes = [
  { field: 'readinessProbe', prefix: 'Readiness probe failed: ' },
  { field: 'livenessProbe', prefix: 'Liveness probe failed: ' },
  { field: 'startupProbe', prefix: 'Startup probe failed: ' },
] as const;

const cause = 'the application redirects the probe to HTTPS';

/** With this header, ingress controllers report that the client has used HTTPS. */
const forwardedProto = '{ name: X-Forwarded-Proto, value: https }';

/** Adds the cause and the fix to the event of a redirected probe. Returns other events unchanged. */
export function explainProbeRedirect(event: KubeEvent, container: Container): KubeEvent {
  const { message = '' } = event;
  const probe = probes.find(({ prefix }) => message.startsWith(`${prefix}Get "https://`));
  if (probe === undefined) return event;
  const { field, prefix } = probe;
  const request = container[field]?.httpGet;
  if (request === undefined || request.scheme === 'HTTPS') return event;
  // The error comes last, because its URL can be long, and long messages are cut off.
  const error = message.slice(prefix.length);
  const fix = describeFix(field, request);
  return { ...event, message: `${prefix}${cause}. ${fix}. The error was: ${error}` };
}

export function isProbeRedirect(healthMessage: string): boolean {
  return healthMessage.includes(cause);
}

/** Never repeats the probe's own headers, which can contain a password. */
function describeFix(field: string, request: NonNullable<Probe['httpGet']>): string {
  const { port, httpHeaders = [] } = request;
  const hasHeader = httpHeaders.some(({ name }) => name.toLowerCase() === 'x-forwarded-proto');
  if (hasHeader) {
    return `It does so despite X-Forwarded-Proto. Exempt the probe's path from the redirect, or write \`${field}: { tcpSocket: { port: ${port} } }\``;
  }
  if (httpHeaders.length > 0) return `In ${field}.httpGet.httpHeaders, add \`${forwardedProto}\``;
  return `In ${field}.httpGet, add \`httpHeaders: [${forwardedProto}]\``;
}
