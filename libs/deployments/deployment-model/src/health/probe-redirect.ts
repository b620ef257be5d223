/**
 * Explains an HTTP probe that the application redirects to HTTPS.
 *
 * The kubelet follows a redirect to the same host, and only reports the error of the last request.
 * So the sign of a redirect is an https URL in the failure of a probe that starts with plain HTTP.
 * A redirect to another host isn't followed, and counts as a success.
 */
import type { Container, Probe } from '@windlass/kube-model';

const probes = [
  { field: 'readinessProbe', prefix: 'Readiness probe failed: ' },
  { field: 'livenessProbe', prefix: 'Liveness probe failed: ' },
  { field: 'startupProbe', prefix: 'Startup probe failed: ' },
] as const;

/** With this header, ingress controllers report that the client has used HTTPS. */
const forwardedProto = '{ name: X-Forwarded-Proto, value: https }';

/**
 * The cause and the fix. Null if the probe wasn't redirected.
 *
 * @param failure the message of the kubelet's event
 */
export function explainProbeRedirect(failure: string, container: Container): string | null {
  const probe = probes.find(({ prefix }) => failure.startsWith(`${prefix}Get "https://`));
  if (probe === undefined) return null;
  const request = container[probe.field]?.httpGet;
  if (request === undefined || request.scheme === 'HTTPS') return null;
  return `the application redirects the probe to HTTPS. ${describeFix(probe.field, request)}`;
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
