/** The settings of client authentication, as a part of settings.ts. */
import { type SettingValues, setting } from '@windlass/config';

/** A namespace, or the value of an OIDC claim. Never has a slash, so tenants' prefixes are apart. */
const tenant = String.raw`[\w.-]{1,63}`;
export const tenantPattern = new RegExp(`^${tenant}$`);

export const clientAuthSettings = {
  clientAuthMode: setting.oneOf({
    env: 'CLIENT_AUTH_MODE',
    values: ['off', 'audit', 'enforce'],
    default: 'off',
    description:
      'enforce: clients need a token, and may only use the locks of their tenant. audit: only logs what enforce would deny.',
  }),
  kubernetesUrl: setting.url({
    env: 'CLIENT_AUTH_KUBERNETES_URL',
    needs: ['CLIENT_AUTH_MODE=audit', 'CLIENT_AUTH_MODE=enforce'],
    protocols: ['https:'],
    optional: true,
    description:
      'API server whose service account tokens are accepted, with the audience lockmgr. The namespace is the tenant.',
  }),
  kubernetesCaFile: setting.string({
    env: 'CLIENT_AUTH_KUBERNETES_CA_FILE',
    needs: ['CLIENT_AUTH_KUBERNETES_URL'],
    optional: true,
    description: "PEM file with the CA that signs the API server's certificate.",
  }),
  kubernetesToken: setting.secret({
    env: 'CLIENT_AUTH_KUBERNETES_TOKEN',
    needs: ['CLIENT_AUTH_KUBERNETES_URL'],
    optional: true,
    description: "Token of any service account, to read the API server's public keys.",
  }),
  oidcIssuer: setting.url({
    env: 'CLIENT_AUTH_OIDC_ISSUER',
    needs: ['CLIENT_AUTH_MODE=audit', 'CLIENT_AUTH_MODE=enforce'],
    protocols: ['https:', 'http:'],
    optional: true,
    description:
      'OpenID Connect issuer whose tokens are also accepted, for clients outside Kubernetes. Must be https, except on loopback.',
  }),
  oidcAudience: setting.string({
    env: 'CLIENT_AUTH_OIDC_AUDIENCE',
    needs: ['CLIENT_AUTH_OIDC_ISSUER'],
    default: 'lockmgr',
    description: "Audience of that issuer's tokens.",
  }),
  oidcTenantClaim: setting.string({
    env: 'CLIENT_AUTH_OIDC_TENANT_CLAIM',
    needs: ['CLIENT_AUTH_OIDC_ISSUER'],
    default: 'tenant',
    description: "Claim with the tenant in that issuer's tokens.",
  }),
  sharedPrefixes: setting.list({
    env: 'CLIENT_AUTH_SHARED_PREFIXES',
    needs: ['CLIENT_AUTH_MODE=audit', 'CLIENT_AUTH_MODE=enforce'],
    default: [],
    itemPattern: new RegExp(`^.+=(?:\\*|${tenant}(?: ${tenant})*)$`),
    itemForm: 'prefixes with their tenants, such as invoices/=shop billing',
    description: 'Further key prefixes that these tenants may use. * means all tenants.',
  }),
  readers: setting.list({
    env: 'CLIENT_AUTH_READERS',
    needs: ['CLIENT_AUTH_MODE=audit', 'CLIENT_AUTH_MODE=enforce'],
    default: [],
    itemPattern: tenantPattern,
    itemForm: 'tenants',
    description: "Tenants that may read all locks, such as the namespace of Windlass's API.",
  }),
  shares: setting.list({
    env: 'CLIENT_AUTH_SHARES',
    needs: ['CLIENT_AUTH_MODE=audit', 'CLIENT_AUTH_MODE=enforce'],
    default: [],
    itemPattern: new RegExp(`^(?:\\*|${tenant})=(?:[1-9]\\d?|100)$`),
    itemForm: 'tenants with a percentage from 1 to 100, such as shop=30',
    description:
      "Share of the cluster's limits that a tenant can use. * means all other tenants. Default: 10.",
  }),
  globalTenants: setting.list({
    env: 'CLIENT_AUTH_GLOBAL_TENANTS',
    needs: ['CLIENT_AUTH_MODE=audit', 'CLIENT_AUTH_MODE=enforce'],
    default: [],
    itemPattern: new RegExp(`^[^/]+/(?:\\*|${tenant})$`),
    itemForm: 'regions with a tenant, such as us-west/shop',
    description:
      'Who may use GLOBAL locks, in this region and the others. * means all regions, or all tenants.',
  }),
};
export type ClientAuthSettings = SettingValues<typeof clientAuthSettings>;
