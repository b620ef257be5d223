import {
  configFileSettings,
  defineSettings,
  httpSettings,
  lifecycleSettings,
  telemetrySettings,
} from '@windlass/config';
import {
  hasNodeCertificates,
  isAddress,
  type LockmgrSettings,
  lockmgrSettings,
  type NodeCertificates,
  parsePeers,
  parsePeerTokens,
} from './base/settings.ts';
import { commandUsage } from './commands/command-line.ts';

/** All settings of a node, and the rules between them. See also base/settings.ts. */
export const settings = defineSettings(
  'lockmgr-node',
  'One node of the lock manager: locks, semaphores and elections with fencing tokens.',
  {
    ...configFileSettings,
    ...lockmgrSettings,
    ...httpSettings({ port: 8080 }),
    ...telemetrySettings,
    ...lifecycleSettings,
  },
  {
    usage: commandUsage,
    refine: (rule) => [
      rule(['electionTimeoutMs', 'heartbeatIntervalMs'], (values) => {
        if (values.heartbeatIntervalMs * 2 <= values.electionTimeoutMs) return [];
        const message = 'must be at most half of RAFT_ELECTION_TIMEOUT_MS';
        return [{ env: 'RAFT_HEARTBEAT_INTERVAL_MS', message }];
      }),
      rule(['minTimeoutMs', 'defaultTimeoutMs', 'maxTimeoutMs'], (values) => {
        const { defaultTimeoutMs, maxTimeoutMs, minTimeoutMs } = values;
        if (minTimeoutMs <= defaultTimeoutMs && defaultTimeoutMs <= maxTimeoutMs) return [];
        const message = `must be between LOCK_MIN_TIMEOUT_MS (${minTimeoutMs}) and LOCK_MAX_TIMEOUT_MS (${maxTimeoutMs}), not ${defaultTimeoutMs}`;
        return [{ env: 'LOCK_DEFAULT_TIMEOUT_MS', message }];
      }),
      rule(['regionPeers', 'regionId', 'nodeName'], checkRegions),
      rule(['peers', 'nodeName'], (values) => checkPeers(values.peers, values.nodeName)),
      rule(['adminToken'], (values) => checkToken('ADMIN_TOKEN', values.adminToken)),
      rule(['regionToken'], (values) => checkToken('REGION_TOKEN', values.regionToken)),
      rule(['peerToken'], (values) =>
        values.peerToken === null ? [] : checkPeerTokens(parsePeerTokens(values)),
      ),
      rule(
        ['grpcHost', 'peerToken', 'peerNames', 'tlsClientCertificates'],
        checkPeerAuthentication,
      ),
      rule(
        [
          'clientAuthMode',
          'kubernetesUrl',
          'oidcIssuer',
          'peerToken',
          'peerNames',
          'tlsClientCertificates',
        ],
        checkClientAuth,
      ),
      rule(['tlsCertFile', 'tlsKeyFile'], (values) =>
        (values.tlsCertFile === null) === (values.tlsKeyFile === null)
          ? []
          : [{ env: 'GRPC_TLS_KEY_FILE', message: 'must be set together with GRPC_TLS_CERT_FILE' }],
      ),
      rule(['tlsClientCertificates', 'tlsCaFile', 'tlsCertFile'], (values) => {
        const hasFiles = values.tlsCaFile !== null && values.tlsCertFile !== null;
        if (!values.tlsClientCertificates || hasFiles) return [];
        const message = 'needs GRPC_TLS_CERT_FILE and GRPC_TLS_CA_FILE';
        return [{ env: 'GRPC_TLS_CLIENT_CERTIFICATES', message }];
      }),
    ],
  },
);

/** True if only this machine can reach the address. */
function isLoopbackHost(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);
}

/** One token, or two during a rotation. */
const peerTokensMax = 2;
const tokenLengthMin = 16;

const bearerPattern = /^[\w.~+/=-]+$/;

function checkToken(env: string, token: string | null) {
  if (token === null || bearerPattern.test(token)) return [];
  return [{ env, message: "has characters that aren't allowed in a bearer token" }];
}

function checkPeerTokens(tokens: readonly string[]) {
  const env = 'PEER_TOKEN';
  if (tokens.length === 0 || tokens.length > peerTokensMax) {
    return [{ env, message: `must have 1 to ${peerTokensMax} tokens, not ${tokens.length}` }];
  }
  const fits = (token: string) => token.length >= tokenLengthMin && bearerPattern.test(token);
  if (tokens.every(fits)) return [];
  const message = `needs tokens with at least ${tokenLengthMin} characters, all of them allowed in a bearer token`;
  return [{ env, message }];
}

/** Requires peer authentication. Otherwise, anyone who can connect could act as a node. */
function checkPeerAuthentication(
  given: NodeCertificates & Pick<LockmgrSettings, 'grpcHost' | 'peerToken'>,
) {
  const { grpcHost, peerToken } = given;
  if (isLoopbackHost(grpcHost) || peerToken !== null || hasNodeCertificates(given)) return [];
  const message = `must be set, because other machines can connect (GRPC_HOST is ${grpcHost}). With GRPC_TLS_CLIENT_CERTIFICATES, PEER_CERTIFICATE_NAMES is enough`;
  return [{ env: 'PEER_TOKEN', message }];
}

/** Without peer authentication, a client could pose as a node that forwards another one's call. */
function checkClientAuth(
  given: NodeCertificates &
    Pick<LockmgrSettings, 'clientAuthMode' | 'kubernetesUrl' | 'oidcIssuer' | 'peerToken'>,
) {
  const env = 'CLIENT_AUTH_MODE';
  if (given.clientAuthMode === 'off') return [];
  if (given.kubernetesUrl === null && given.oidcIssuer === null) {
    return [{ env, message: 'needs CLIENT_AUTH_KUBERNETES_URL or CLIENT_AUTH_OIDC_ISSUER' }];
  }
  if (given.peerToken !== null || hasNodeCertificates(given)) return [];
  return [{ env, message: 'needs PEER_TOKEN, or mutual TLS with PEER_CERTIFICATE_NAMES' }];
}

/** Members of the global group are named `<region>/<node>`. */
function checkRegions(given: Pick<LockmgrSettings, 'nodeName' | 'regionId' | 'regionPeers'>) {
  const { nodeName, regionId, regionPeers } = given;
  const env = 'REGION_PEERS';
  if (regionPeers.length === 0) return [];
  const malformed = regionPeers.filter((peer) => !isPeer(peer) || peer.includes('/'));
  if (malformed.length > 0) {
    return [{ env, message: `has items that aren't id=host:port: ${malformed.join(', ')}` }];
  }
  const ids = [regionId, ...parsePeers(regionPeers).map(({ name }) => name)];
  if (new Set(ids).size !== ids.length)
    return [{ env, message: 'contains a region twice, or this region' }];
  const [bad] = [regionId, nodeName].filter((name) => name.includes('/'));
  return bad === undefined
    ? []
    : [{ env, message: `can't be used with the name ${bad}, because it contains a /` }];
}

function checkPeers(peers: readonly string[], nodeName: string) {
  const env = 'LOCKMGR_PEERS';
  if (peers.length === 0) return [];
  const malformed = peers.filter((peer) => !isPeer(peer));
  if (malformed.length > 0) {
    return [{ env, message: `has items that aren't name=host:port: ${malformed.join(', ')}` }];
  }
  const names = parsePeers(peers).map(({ name }) => name);
  if (new Set(names).size !== names.length) return [{ env, message: 'contains a node twice' }];
  if (!names.includes(nodeName))
    return [{ env, message: `doesn't contain this node, ${nodeName}` }];
  return [];
}

/** True for name=host:port. */
function isPeer(text: string): boolean {
  const [name = '', address = '', ...rest] = text.split('=');
  return name !== '' && isAddress(address) && rest.length === 0;
}
