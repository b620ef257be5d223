/** Kubernetes objects as the API server sends them, derived from the models of client-node. */
import type * as k8s from '@kubernetes/client-node';

/**
 * A model of client-node as read-only JSON. Times are RFC 3339 strings, and fields that it renames,
 * such as `_from`, have their real names.
 */
type Json<Model> = unknown extends Model
  ? Model
  : Model extends Date
    ? string
    : Model extends readonly (infer Item)[]
      ? readonly Json<Item>[]
      : Model extends object
        ? { readonly [Key in keyof Model as RealName<Key>]: Json<Model[Key]> }
        : Model;

type RealName<Key> = Key extends `_${infer Name}` ? Name : Key;

/** The same type, but these fields are required. */
export type WithFields<Type, Field extends keyof Type> = Type & Required<Pick<Type, Field>>;

/** The models make `metadata` optional, but every object has it. */
type Stored<Model extends k8s.KubernetesObject> = Json<Model> & { readonly metadata: ObjectMeta };

/** `fieldsV1`, a tree of owned fields: `f:name` is a field, `k:…` or `v:…` an item, `.` itself. */
export type FieldSet = { readonly [path: string]: FieldSet };

export type KubeObject = Stored<k8s.KubernetesObject>;
export type ConfigMap = Stored<k8s.V1ConfigMap>;
export type CronJob = Stored<k8s.V1CronJob>;
export type CustomResourceDefinition = Stored<k8s.V1CustomResourceDefinition>;
export type Deployment = Stored<k8s.V1Deployment>;
export type HorizontalPodAutoscaler = Stored<k8s.V2HorizontalPodAutoscaler>;
export type Ingress = Stored<k8s.V1Ingress>;
export type Job = Stored<k8s.V1Job>;
export type KubeNode = Stored<k8s.V1Node>;
export type NetworkPolicy = Stored<k8s.V1NetworkPolicy>;
export type PersistentVolume = Stored<k8s.V1PersistentVolume>;
export type PersistentVolumeClaim = Stored<k8s.V1PersistentVolumeClaim>;
export type Pod = Stored<k8s.V1Pod>;
export type PodDisruptionBudget = Stored<k8s.V1PodDisruptionBudget>;
export type ReplicaSet = Stored<k8s.V1ReplicaSet>;
export type RoleBinding = Stored<k8s.V1RoleBinding>;
export type Secret = Stored<k8s.V1Secret>;
export type Service = Stored<k8s.V1Service>;
export type StatefulSet = Stored<k8s.V1StatefulSet>;

type EventTime = 'firstTimestamp' | 'lastTimestamp' | 'eventTime';
/** An Event of v1 (not events.k8s.io). Its unset times are null, unlike in the model. */
export type KubeEvent = Omit<Stored<k8s.CoreV1Event>, EventTime> & {
  readonly [Time in EventTime]?: string | null;
};

export type Container = Json<k8s.V1Container>;
export type ContainerState = Json<k8s.V1ContainerState>;
export type ContainerStateTerminated = Json<k8s.V1ContainerStateTerminated>;
export type ContainerStatus = Json<k8s.V1ContainerStatus>;
export type EnvVar = Json<k8s.V1EnvVar>;
export type IngressPath = Json<k8s.V1HTTPIngressPath>;
export type JobSpec = Json<k8s.V1JobSpec>;
export type KubeStatus = Json<k8s.V1Status>;
export type LabelSelector = Json<k8s.V1LabelSelector>;
export type ManagedFieldsEntry = Json<k8s.V1ManagedFieldsEntry>;
export type ObjectMeta = Json<k8s.V1ObjectMeta>;
/** Most kinds have conditions with these fields. */
export type ObjectCondition = Json<k8s.V1ReplicaSetCondition>;
export type PodSecurityContext = Json<k8s.V1PodSecurityContext>;
export type PodSpec = Json<k8s.V1PodSpec>;
export type PodTemplate = Json<k8s.V1PodTemplateSpec>;
export type PolicyRule = Json<k8s.V1PolicyRule>;
export type Probe = Json<k8s.V1Probe>;
export type SecurityContext = Json<k8s.V1SecurityContext>;
export type Toleration = Json<k8s.V1Toleration>;
export type VolumeMount = Json<k8s.V1VolumeMount>;
export type Volume = Json<k8s.V1Volume>;

export type ResourceQuota = KubeObject & {
  readonly spec?: {
    /** Quantities by name, such as `requests.storage`. */
    readonly hard?: Readonly<Record<string, string>>;
    readonly scopes?: readonly string[];
    readonly scopeSelector?: object;
  };
  readonly status?: { readonly used?: Readonly<Record<string, string>> };
};
