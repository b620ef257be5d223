import { required } from '@windlass/base';
import type { Probe } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { findPodProblem } from './pod-problem.ts';

// As the kubelet 1.34 reports them.
const samePort = 'Get "https://10.0.0.7:8080/": http: server gave HTTP response to HTTPS client';
const defaultPort = 'Get "https://10.0.0.7/": dial tcp 10.0.0.7:443: connect: connection refused';
const closedPort =
  'Get "http://10.0.0.7:8080/": dial tcp 10.0.0.7:8080: connect: connection refused';

const httpGet = { port: 8080, scheme: 'HTTP' };

function explain(readinessProbe: Probe, error: string) {
  const status = { name: 'web', image: '', imageID: '', ready: false, restartCount: 0 };
  const pod = {
    metadata: { uid: 'a' },
    spec: { containers: [{ name: 'web', readinessProbe }] },
    status: { containerStatuses: [{ ...status, state: { running: {} } }] },
  };
  const event = {
    metadata: {},
    involvedObject: { uid: 'a', fieldPath: 'spec.containers{web}' },
    reason: 'Unhealthy',
    message: `Readiness probe failed: ${error}`,
  };
  return required(findPodProblem(pod, [event], 0), 'a problem');
}

it.each([samePort, defaultPort])('names the redirect and the line to write for %s', (error) => {
  const { message, facts } = explain({ httpGet }, error);
  expect(facts).toEqual({ isProbeRedirected: true });
  expect(message).toContain('`httpHeaders: [{ name: X-Forwarded-Proto, value: https }]`');
  expect(message).toContain(error);
});

it.each([
  ['Authorization', 'httpHeaders, add `{ name: X-Forwarded-Proto, value: https }`'],
  ['x-forwarded-proto', '`readinessProbe: { tcpSocket: { port: 8080 } }`'],
])('adapts the fix to a probe with the header %s, without its value', (name, fix) => {
  const httpHeaders = [{ name, value: 'hunter2' }];
  const { message } = explain({ httpGet: { ...httpGet, httpHeaders } }, samePort);
  expect(message).toContain(fix);
  expect(message).not.toContain('hunter2');
});

it.each<[string, Probe, string]>([
  ['uses HTTPS itself', { httpGet: { ...httpGet, scheme: 'HTTPS' } }, samePort],
  ['runs a command', { exec: { command: ['check'] } }, samePort],
  ['finds a closed port', { httpGet }, closedPort],
])('reports no redirect for a probe that %s', (_name, probe, error) => {
  const { message, output = message, facts } = explain(probe, error);
  expect(output).toContain(`probe failed: ${error}`);
  expect(facts).toEqual({});
});
