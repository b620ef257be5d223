/**
 * The settings of the API server. No other file reads its environment. Their reference page is
 * generated from this file. Read next: app.ts.
 */

import {
  backupSettings,
  defineSettings,
  httpSettings,
  type InferSettings,
  kubeSettings,
  lifecycleSettings,
  manifestSettings,
  natsSettings,
  ownNamespaceSettings,
  postgresSettings,
  type SettingProblem,
  setting,
  telemetrySettings,
} from '@windlass/config';
import { checkImagePattern, defaultIngressAnnotations } from '@windlass/deployment-model';
import { prometheusHeaderProblems } from './graphs/headers.ts';
import { lockSettings, lockTlsProblems } from './locks/settings.ts';
import { riskSettings } from './overview/settings.ts';
import { consoleRegionProblems, consoleSettings } from './site/console/settings.ts';
import { allowedHostPattern } from './tenancy/authentication/allowed-hosts.ts';
import { issuersSchema, parseIssuers } from './tenancy/authentication/issuers.ts';
import { isAddressRange, isLoopback } from './tenancy/authentication/trusted-proxies.ts';

/** Shorter secrets are too easy to guess. */
const sharedSecretLengthMin = 16;

const probeSettings = {
  probesPort: setting.integer({
    env: 'PROBES_PORT',
    optional: true,
    min: 0,
    max: 65_535,
    description:
      "A second port, which only serves probes and metrics. Connections to this port don't wait behind those of users.",
  }),
};

const accessSettings = {
  authMode: setting.oneOf({
    env: 'AUTH_MODE',
    values: ['header', 'jwt'],
    default: 'header',
    description:
      '`header`: a trusted proxy sends the user ID in X-User-ID. `jwt`: clients send bearer tokens from JWT_ISSUERS.',
  }),
  trustedProxies: setting.list({
    env: 'TRUSTED_PROXIES',
    default: [],
    itemForm: 'address ranges (CIDR)',
    description:
      'Proxies that may send the user ID (header mode), and whose X-Forwarded-For is trusted, such as 192.0.2.7. Never list the addresses of pods that users deploy.',
  }),
  proxySharedSecret: setting.secret({
    env: 'PROXY_SHARED_SECRET',
    needs: ['AUTH_MODE=header'],
    optional: true,
    minLength: sharedSecretLengthMin,
    description:
      'Proxies that send this in X-Proxy-Secret are trusted, from any address, and with any host.',
  }),
  metricsToken: setting.secret({
    env: 'METRICS_TOKEN',
    optional: true,
    minLength: sharedSecretLengthMin,
    description: 'Bearer token for `/metrics/problems`. Unset: nobody can read it.',
  }),
  allowedHosts: setting.list({
    env: 'ALLOWED_HOSTS',
    needs: ['AUTH_MODE=header'],
    default: ['localhost'],
    itemPattern: allowedHostPattern,
    itemForm: 'host names, such as `windlass.example.com` or `*.example.com`',
    description:
      'Hosts that requests from TRUSTED_PROXIES may name in their Host header (header mode). Otherwise, a web page could send them. `localhost`: all loopback names and addresses. `*`: all hosts.',
  }),
  adminUsers: setting.list({
    env: 'ADMIN_USERS',
    default: [],
    holdsNames: true,
    itemForm: 'user IDs',
    description: 'Users that are always admins, regardless of their roles.',
  }),
  adminRole: setting.string({
    env: 'ADMIN_ROLE',
    optional: true,
    maxLength: 128,
    description:
      'Users with this role are admins. In header mode, the proxy must then set or remove X-User-Roles in each request.',
  }),
  viewerUsers: setting.list({
    env: 'VIEWER_USERS',
    default: [],
    holdsNames: true,
    itemForm: 'user IDs',
    description:
      'Users with read access to everything except credentials, such as on-call engineers.',
  }),
  viewerRole: setting.string({
    env: 'VIEWER_ROLE',
    optional: true,
    maxLength: 128,
    description:
      'Users with this role are viewers. In header mode, the same applies as for ADMIN_ROLE.',
  }),
  groupsHeader: setting.string({
    env: 'GROUPS_HEADER',
    needs: ['AUTH_MODE=header'],
    optional: true,
    maxLength: 128,
    pattern: /^[A-Za-z][A-Za-z0-9-]*$/,
    form: 'name of a header',
    description:
      "Header with the user's groups, separated by commas or as a JSON list, such as X-Forwarded-Groups (header mode). The proxy must set or remove it in each request. If it joins groups with commas, as oauth2-proxy does, a group named `club,/shop` gives the rights of `/shop`, so prefer tokens. Unset: users have no groups.",
  }),
  jwtIssuers: setting.objects(
    {
      env: 'JWT_ISSUERS',
      needs: ['AUTH_MODE=jwt'],
      schema: issuersSchema,
      description:
        'Issuers whose tokens are accepted, such as `[{"url": "kubernetes", "audience": "windlass"}]`. docs/operations/authentication.md lists the fields.',
    },
    parseIssuers,
  ),
};

const safetySettings = {
  defaultNamespace: setting.string({
    env: 'DEFAULT_NAMESPACE',
    default: 'default',
    pattern: /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/,
    form: 'a DNS label',
    description: 'Default namespace of deployments.',
  }),
  namespaceAllowList: setting.list({
    env: 'NAMESPACE_ALLOW_LIST',
    default: [],
    itemForm: 'namespace names, `*` as a wildcard',
    description:
      'Shared namespaces, in which all users can create deployments and databases; empty: only DEFAULT_NAMESPACE. Never those of a team, Kubernetes or Windlass, even with `*`.',
  }),
  ...ownNamespaceSettings,
  bundledServers: setting.list({
    env: 'BUNDLED_SERVERS',
    default: [],
    itemForm: 'names',
    description:
      'Servers that the overview notes as not highly available. The chart windlass-platform sets it.',
  }),
  ...riskSettings,
  sharedSecrets: setting.list({
    env: 'SHARED_SECRETS',
    default: [],
    itemPattern: /^[a-z0-9*][a-z0-9.*-]*$/,
    itemForm: 'names, `*` as a wildcard',
    description:
      "Secrets and service accounts that all users' deployments can use. They can always use the Secrets of their owner's databases, and the account `default`. In a team's namespace, they can use all.",
  }),
  podFieldsAllowed: setting.list({
    env: 'POD_FIELDS_ALLOWED',
    default: [],
    itemPattern: /^[A-Za-z*][A-Za-z0-9*]*$/,
    itemForm: 'field names, `*` as a wildcard',
    description:
      'Fields of a pod that all users can set, in addition to the harmless ones, such as `priorityClassName`, `csi` or `nfs`. They can then have any value.',
  }),
  metadataAllowList: setting.list({
    env: 'METADATA_ALLOW_LIST',
    default: [],
    itemPattern: /^[A-Za-z0-9*][A-Za-z0-9_./*-]*$/,
    itemForm: 'names, `*` as a wildcard',
    description:
      'Labels and annotations with a domain that users can set, such as `sidecar.istio.io/inject`. Other controllers may grant pods privileges based on them. Harmless ones, such as `prometheus.io/*` and `helm.sh/chart`, are always allowed.',
  }),
  ingressAnnotationAllowList: setting.list({
    env: 'INGRESS_ANNOTATION_ALLOW_LIST',
    default: defaultIngressAnnotations,
    itemPattern: /^[A-Za-z0-9*][A-Za-z0-9_./*-]*$/,
    itemForm: 'names, `*` as a wildcard',
    description:
      'Annotations that users can set in `ingress.annotations`. A wildcard never allows a snippet.',
  }),
  reservedHosts: setting.list({
    env: 'RESERVED_HOSTS',
    default: [],
    itemPattern: /^(?:\*\.)?[A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)*$/,
    itemForm: 'host names, such as `windlass.example.com` or `*.ops.example.com`',
    description:
      'Hosts that no team can use, even if its wildcard covers them. The chart adds `ingress.hosts`. The exact hosts in JWT_ISSUERS, ALLOWED_HOSTS and CONSOLE_REGIONS are always reserved.',
  }),
  serviceTypes: setting.list({
    env: 'SERVICE_TYPES',
    default: [],
    itemPattern: /^(?:ClusterIP|NodePort|LoadBalancer)$/,
    itemForm: '`NodePort` and `LoadBalancer`',
    description: 'Types of Services that users can create, in addition to ClusterIP.',
  }),
  imageAllowList: setting.list({
    env: 'IMAGE_ALLOW_LIST',
    default: [],
    itemForm: 'image names, `*` and `**` as wildcards',
    description: 'Allowed images, such as `ghcr.io/acme/**`; empty: all.',
  }),
  imageVersionRequired: setting.boolean({
    env: 'IMAGE_VERSION_REQUIRED',
    default: false,
    description: 'Rejects images without a tag or digest, and the tag `latest`.',
  }),
  podSecurity: setting.oneOf({
    env: 'POD_SECURITY',
    values: ['privileged', 'baseline', 'restricted'],
    default: 'baseline',
    description: 'Pod Security Standard that every spec must meet.',
  }),
  quotaDeploymentsMax: setting.integer({
    env: 'QUOTA_DEPLOYMENTS_MAX',
    default: 1_000,
    min: 0,
    max: 1_000_000,
    description:
      "Deployments in each team's namespace, and of each user outside of teams; 0: no limit.",
  }),
  quotaReplicasMax: setting.integer({
    env: 'QUOTA_REPLICAS_MAX',
    default: 10_000,
    min: 0,
    max: 100_000_000,
    description:
      'Replicas of each user outside of teams; 0: no limit. For a team, use a ResourceQuota.',
  }),
  quotaDatabasesMax: setting.integer({
    env: 'QUOTA_DATABASES_MAX',
    default: 100,
    min: 0,
    max: 1_000_000,
    description:
      "Databases in each team's namespace, and of each user outside of teams, including deleted ones whose data is kept; 0: no limit.",
  }),
  databaseExtensions: setting.list({
    env: 'DATABASE_EXTENSIONS',
    default: ['vector', 'postgis'],
    itemPattern: /^(?!(pg_stat_statements|pgaudit)$)[\w-]{1,63}$/,
    itemForm: 'names of extensions, except pg_stat_statements and pgaudit',
    description:
      'PostgreSQL extensions that users may add to their databases. A superuser installs them, so list only those that you trust.',
  }),
  quotaDatabaseStorageMax: setting.integer({
    env: 'QUOTA_DATABASE_STORAGE_MAX',
    default: 10_995_116_277_760,
    min: 0,
    max: 1_125_899_906_842_624,
    description:
      "Total size of the volumes of one user's databases outside of teams, in bytes; 0: no limit. For a team, use a ResourceQuota.",
  }),
  operationDeadlineMs: setting.durationMs({
    env: 'OPERATION_DEADLINE_MS',
    default: 3_600_000,
    min: 1_000,
    max: 604_800_000,
    description:
      'Timeout of a database operation, measured from its start. Its status is then `deadline`. A restore gets this time for each 25Gi of its `storage`. An operation can be queued for up to 24 hours before it starts.',
  }),
  rateLimitMax: setting.integer({
    env: 'RATE_LIMIT_MAX',
    default: 6_000,
    min: 0,
    max: 10_000_000,
    description: 'Requests per user and minute to this process; 0: no limit.',
  }),
};

const graphSettings = {
  prometheusUrl: setting.url({
    env: 'PROMETHEUS_URL',
    protocols: ['http:', 'https:'],
    optional: true,
    description:
      'A Prometheus that scrapes the kubelets of this cluster, such as `http://prometheus-operated.monitoring:9090`. It can have a path prefix. Unset: the console shows no graphs.',
  }),
  prometheusAuthorization: setting.secret({
    env: 'PROMETHEUS_AUTHORIZATION',
    needs: ['PROMETHEUS_URL'],
    optional: true,
    description: 'The Authorization header for Prometheus, starting with `Bearer` or `Basic`.',
  }),
  prometheusHeaders: setting.secret({
    env: 'PROMETHEUS_HEADERS',
    needs: ['PROMETHEUS_URL'],
    optional: true,
    description:
      'Further headers for Prometheus, one per line, such as `X-Scope-OrgID: shop` for a tenant of Mimir or Cortex.',
  }),
};

export const settings = defineSettings(
  'api',
  'REST API of the deployment manager: accepts requests, stores them, and passes them to the worker.',
  {
    ...httpSettings({ port: 8000 }),
    ...probeSettings,
    ...accessSettings,
    ...consoleSettings,
    ...safetySettings,
    ...lockSettings,
    ...graphSettings,
    ...postgresSettings,
    ...natsSettings,
    ...kubeSettings,
    ...manifestSettings,
    ...backupSettings,
    ...telemetrySettings,
    ...lifecycleSettings,
  },
  {
    refine: (rule) => [
      rule(['authMode', 'httpHost', 'trustedProxies', 'proxySharedSecret'], headerModeProblems),
      rule(['httpPort', 'probesPort'], ({ httpPort, probesPort }) =>
        probesPort === httpPort && httpPort !== 0
          ? [{ env: 'PROBES_PORT', message: `must differ from HTTP_PORT, which is ${httpPort}` }]
          : [],
      ),
      rule(['trustedProxies'], addressProblems),
      rule(['imageAllowList'], imagePatternProblems),
      rule(['authMode', 'jwtIssuers'], ({ authMode, jwtIssuers }) =>
        authMode === 'jwt' && jwtIssuers.length === 0
          ? [{ env: 'JWT_ISSUERS', message: 'must have an issuer in jwt mode' }]
          : [],
      ),
      rule(['consoleRegions'], consoleRegionProblems),
      rule(['prometheusHeaders'], prometheusHeaderProblems),
      rule(['locksCaFile', 'locksCertFile', 'locksKeyFile'], lockTlsProblems),
    ],
  },
);

export type ApiSettings = InferSettings<typeof settings>;

/** Header mode trusts X-User-ID, so a trusted proxy must be in front of the API. */
function headerModeProblems(given: {
  readonly authMode: 'header' | 'jwt';
  readonly httpHost: string;
  readonly trustedProxies: readonly string[];
  readonly proxySharedSecret: string | null;
}): readonly SettingProblem[] {
  const isGuarded = given.trustedProxies.length > 0 || given.proxySharedSecret !== null;
  if (given.authMode !== 'header' || isGuarded || isLoopback(given.httpHost)) return [];
  const message =
    'must be a loopback address in header mode, unless TRUSTED_PROXIES or PROXY_SHARED_SECRET is set';
  return [{ env: 'HTTP_HOST', message }];
}

function addressProblems(given: { readonly trustedProxies: readonly string[] }): SettingProblem[] {
  return given.trustedProxies.flatMap((range) => {
    const message = findProxyRangeProblem(range);
    return message === null ? [] : [{ env: 'TRUSTED_PROXIES', message }];
  });
}

function findProxyRangeProblem(range: string): string | null {
  if (!isAddressRange(range)) {
    return `must contain address ranges such as 10.0.0.0/8, not ${JSON.stringify(range)}`;
  }
  const includesEveryAddress = /\/0$|^::ffff:.*\/96$/i.test(range);
  if (includesEveryAddress) {
    return `must contain only the addresses of your proxies: with ${range}, any client would be trusted`;
  }
  return null;
}

function imagePatternProblems(given: {
  readonly imageAllowList: readonly string[];
}): readonly SettingProblem[] {
  return given.imageAllowList.flatMap((pattern) => {
    const problem = checkImagePattern(pattern);
    if (problem === null) return [];
    return [{ env: 'IMAGE_ALLOW_LIST', message: `${JSON.stringify(pattern)} ${problem}` }];
  });
}
