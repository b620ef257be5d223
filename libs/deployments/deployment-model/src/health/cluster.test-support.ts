/**
 * A short text format for clusters in tests. Each line is an object. The text after ` :: ` is its message.
 *
 *   deployment replicas=3 current=4 updated=1 ready=3 available=3 generation=2 observed=2 deadline=60
 *   deployment replicas=3 paused deleting finalizer=a strategy=Recreate
 *   condition Progressing=False reason=ProgressDeadlineExceeded :: text
 *   rs new revision=2 [foreign] [replicas=0]
 *   pod a of=new phase=Pending [reason=Evicted] [created=10] [reported=12] [deleting] [node=n1] [claim=data]
 *   pod a of=new node=n1 lost                        as the node controller leaves a pod that was ready
 *   pod-condition a PodScheduled=False reason=Unschedulable :: text
 *   container a web [init] [ready] [restarts=3] waiting=CrashLoopBackOff :: text
 *   container a web running [started=50] last=OOMKilled/137
 *   container a web running ready probes=liveness    default: readiness
 *   container a web terminated=Error/1[/600]         reason, exit code, and for how many seconds it ran
 *   event a Unhealthy [normal] [container=web] at=10 :: text
 *
 * An empty text is a cluster without the deployment. Missing counts are 0.
 */

import { required } from '@windlass/base';
import type {
  Container as ContainerSpec,
  ContainerState,
  ContainerStatus,
  Deployment,
  KubeEvent,
  ObjectCondition,
  Pod,
  ReplicaSet,
} from '@windlass/kube-model';
import type { RolloutInput } from './types.ts';

/** Has only the fields that matter for the health. */
type Sketch<Type> = Type extends object
  ? { readonly [Field in keyof Type]?: Sketch<Type[Field]> | undefined }
  : Type;

type Line = {
  readonly kind: string;
  readonly words: readonly string[];
  readonly named: ReadonlyMap<string, string>;
  readonly message: string | undefined;
};

export function readCluster(text: string): RolloutInput {
  const lines = text.split('\n').filter((line) => line !== '');
  const all = lines.map(readLine);
  const of = (kind: string) => all.filter((line) => line.kind === kind);
  const head = of('deployment')[0];
  const cluster: Sketch<RolloutInput> = {
    deployment: head === undefined ? null : readDeployment(head, of('condition')),
    replicaSets: of('rs').map(readReplicaSet),
    pods: of('pod').map((pod) => readPod(pod, of('pod-condition'), of('container'))),
    events: of('event').map(readEvent),
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the other fields aren't read
  return cluster as RolloutInput;
}

function readLine(text: string): Line {
  const [head = '', message] = text.split(' :: ');
  const [kind = '', ...rest] = head.trim().split(/\s+/);
  const named = rest.flatMap((word) => {
    const [name, value] = word.split('=');
    return name === undefined || value === undefined ? [] : [[name, value] as const];
  });
  const words = rest.filter((word) => !word.includes('='));
  return { kind, words, named: new Map(named), message };
}

function readDeployment(line: Line, conditions: readonly Line[]): Sketch<Deployment> {
  const count = (name: string, otherwise = 0) => Number(line.named.get(name) ?? otherwise);
  return {
    metadata: {
      name: 'web',
      uid: 'uid-deployment',
      generation: count('generation', 1),
      deletionTimestamp: line.words.includes('deleting') ? '2031-01-01T00:00:00Z' : undefined,
      finalizers: line.named.has('finalizer') ? [line.named.get('finalizer') ?? ''] : undefined,
    },
    spec: {
      replicas: line.named.has('replicas') ? count('replicas') : undefined,
      strategy: { type: line.named.get('strategy') },
      paused: line.words.includes('paused'),
      progressDeadlineSeconds: line.named.has('deadline') ? count('deadline') : undefined,
    },
    status: {
      observedGeneration: count('observed', 1),
      replicas: count('current'),
      updatedReplicas: count('updated'),
      readyReplicas: count('ready'),
      availableReplicas: count('available'),
      conditions: conditions.map(readCondition),
    },
  };
}

function readCondition(line: Line): Sketch<ObjectCondition> {
  const [type, status] = required(
    [...line.named].find(([name]) => name !== 'reason' && name !== 'since'),
    'a condition',
  );
  const since = second(line.named.get('since'));
  return {
    type,
    status,
    reason: line.named.get('reason'),
    message: line.message,
    lastTransitionTime: since,
  };
}

function readReplicaSet(line: Line): Sketch<ReplicaSet> {
  const name = required(line.words[0], 'the name of a replica set');
  return {
    metadata: {
      name,
      uid: `uid-${name}`,
      creationTimestamp: line.named.get('created'),
      annotations: { 'deployment.kubernetes.io/revision': line.named.get('revision') ?? '' },
      ownerReferences: [{ uid: line.words.includes('foreign') ? 'uid-other' : 'uid-deployment' }],
    },
    spec: { replicas: Number(line.named.get('replicas') ?? 1) },
  };
}

function readPod(
  line: Line,
  conditions: readonly Line[],
  containers: readonly Line[],
): Sketch<Pod> {
  const name = required(line.words[0], 'the name of a pod');
  const mine = (other: Line) => other.words[0] === name;
  const statuses = containers.filter(mine);
  const isInit = (other: Line) => other.words.includes('init');
  const claimName = line.named.get('claim');
  const marks = [
    { type: 'Ready', status: 'False' },
    { type: 'ContainersReady', status: 'True' },
  ];
  return {
    metadata: {
      name,
      namespace: 'shop',
      uid: `uid-${name}`,
      creationTimestamp: second(line.named.get('created')),
      deletionTimestamp: line.words.includes('deleting') ? '2031-01-01T00:00:00Z' : undefined,
      managedFields: [{ subresource: 'status', time: second(line.named.get('reported')) }],
      ownerReferences: [{ uid: `uid-${line.named.get('of')}` }],
    },
    spec: {
      containers: statuses.map(readContainerSpec),
      nodeName: line.named.get('node'),
      volumes: claimName === undefined ? [] : [{ persistentVolumeClaim: { claimName } }],
    },
    status: {
      phase: line.named.get('phase') ?? 'Running',
      reason: line.named.get('reason'),
      message: line.message,
      conditions: line.words.includes('lost') ? marks : conditions.filter(mine).map(readCondition),
      initContainerStatuses: statuses.filter(isInit).map(readContainer),
      containerStatuses: statuses.filter((other) => !isInit(other)).map(readContainer),
    },
  };
}

function readContainerSpec(line: Line): Sketch<ContainerSpec> {
  const probes = (line.named.get('probes') ?? 'readiness').split(',');
  return {
    name: line.words[1],
    ...Object.fromEntries(probes.map((probe) => [`${probe}Probe`, {}])),
  };
}

function readContainer(line: Line): Sketch<ContainerStatus> {
  const waiting = line.named.get('waiting');
  const terminated = line.named.get('terminated');
  const last = line.named.get('last');
  // By default, it has just restarted, or has run for an hour.
  const startedAt = second(line.named.get('started') ?? (last === undefined ? '-3600' : '58'));
  const state: Sketch<ContainerState> = {
    waiting: waiting === undefined ? undefined : { reason: waiting, message: line.message },
    running: line.words.includes('running') ? { startedAt } : undefined,
    terminated: terminated === undefined ? undefined : readExit(terminated),
  };
  return {
    name: line.words[1],
    ready: line.words.includes('ready'),
    restartCount: Number(line.named.get('restarts') ?? 0),
    state,
    lastState: last === undefined ? {} : { terminated: readExit(last) },
  };
}

/** Times are given as seconds of one fixed day. */
function second(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  return new Date(Date.UTC(2031, 0, 1) + Number(text) * 1_000).toISOString();
}

function readExit(text: string) {
  const [reason, exitCode, ranSeconds = '1'] = text.split('/');
  const startedAt = reason === 'StartError' ? '1970-01-01T00:00:00Z' : second('0');
  const finishedAt = second(ranSeconds);
  return { reason, exitCode: Number(exitCode), startedAt, finishedAt };
}

/** The object is a name from above, or `deployment`. */
function readEvent(line: Line): Sketch<KubeEvent> {
  const [name, reason] = line.words;
  const fieldPath = `spec.containers{${line.named.get('container') ?? 'web'}}`;
  return {
    metadata: {},
    involvedObject: { uid: `uid-${name}`, name, fieldPath },
    type: line.words.includes('normal') ? 'Normal' : 'Warning',
    reason,
    message: line.message,
    lastTimestamp: second(line.named.get('at') ?? '0'),
  };
}
