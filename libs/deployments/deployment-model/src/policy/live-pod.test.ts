import type { PodTemplate } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { checkLivePod } from './live-pod.ts';
import type { PodPolicy } from './policy.ts';

const policy: PodPolicy = {
  podSecurity: 'baseline',
  imagesAllowed: ['ghcr.io/acme/**'],
  imageVersionRequired: true,
  secretsShared: [],
  podFieldsAllowed: [],
};

/** The rules that a pod breaks after a mirror's webhook and Istio's have changed it. */
function listBrokenRules(requestedImage: string, addedToMain = {}): string[] {
  const requested = { spec: { containers: [{ name: 'web', image: requestedImage }] } };
  const image = 'docker.io/istio/proxyv2:1.27.0';
  const securityContext = { runAsUser: 0, capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } };
  const token = { serviceAccountToken: { audience: 'istio-ca', path: 'istio-token' } };
  const pod: PodTemplate = {
    metadata: { annotations: { 'sidecar.istio.io/status': '{}' } },
    spec: {
      initContainers: [{ name: 'istio-init', image, securityContext }],
      containers: [
        { name: 'istio-proxy', image, volumeMounts: [{ name: 'istio-token', mountPath: '/t' }] },
        { name: 'web', image: 'mirror.test/web:1', ...addedToMain },
      ],
      volumes: [{ name: 'istio-token', projected: { sources: [token] } }],
    },
  };
  const access = { namespace: 'shop', isTeam: false, databaseOwners: new Map() };
  const context = { ...access, main: 'web', present: [pod], isSpec: true };
  return checkLivePod(pod, [requested], context, policy).map(({ rule }) => rule);
}

it('allows a rewritten image, and injected containers', () => {
  expect(listBrokenRules('ghcr.io/acme/web:1')).toEqual([]);
});

it('rejects the mirror of an image that is not allowed', () => {
  expect(listBrokenRules('ghcr.io/other/web:1')).toEqual(['Image Allow-List']);
});

it('rejects privileges that a webhook has given to the main container', () => {
  const privileged = { securityContext: { privileged: true } };
  expect(listBrokenRules('ghcr.io/acme/web:1', privileged)).toEqual(['Privileged Containers']);
});
