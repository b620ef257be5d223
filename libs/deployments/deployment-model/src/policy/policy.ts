/** The operator's policy for deployments. */

/** The levels of Kubernetes' Pod Security Standards, from open to strict. */
export const PodSecurityLevel = {
  Privileged: 'privileged',
  Baseline: 'baseline',
  Restricted: 'restricted',
} as const;
export type PodSecurityLevel = (typeof PodSecurityLevel)[keyof typeof PodSecurityLevel];

export type PodPolicy = {
  readonly podSecurity: PodSecurityLevel;
  /** Patterns of allowed images (see image-pattern.ts). Empty: all images are allowed. */
  readonly imagesAllowed: readonly string[];
  /** Rejects images without a tag or digest, and the tag `latest`, because their content can change. */
  readonly imageVersionRequired: boolean;
  /** Names of Secrets and service accounts that all users share. `*` stands for any characters. */
  readonly secretsShared: readonly string[];
  /** Names of fields that all users can set, besides those of pod-fields.ts, such as `csi`. `*` stands for any characters. */
  readonly podFieldsAllowed: readonly string[];
};

export type SafetyPolicy = PodPolicy & {
  /** Names of allowed namespaces. `*` stands for any characters, but never allows a reserved one. */
  readonly namespacesAllowed: readonly string[];
  /** The namespace of Windlass itself, which is reserved too. Null outside a cluster. */
  readonly ownNamespace: string | null;
  /** Names of labels and annotations with a domain, such as `sidecar.istio.io/*`. */
  readonly metadataAllowed: readonly string[];
  /** Names of the annotations that an Ingress can have. `*` never matches a snippet. */
  readonly ingressAnnotationsAllowed: readonly string[];
  /** Types of Services in addition to ClusterIP, such as `LoadBalancer`. */
  readonly serviceTypesAllowed: readonly string[];
};

export type Violation = {
  /** The rule's name; for Pod Security Standards, the control's name in Kubernetes' documentation. */
  readonly rule: string;
  /** Path of the field in the request, such as `securityContext.privileged` or `image`. */
  readonly field: string;
  /** Follows the field name in the error, such as `must not be true`. */
  readonly message: string;
};
