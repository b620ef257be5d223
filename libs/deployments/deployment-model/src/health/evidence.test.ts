import { required } from '@windlass/base';
import type { KubeObject } from '@windlass/kube-model';
import { expect, it } from 'vitest';
import { annotationNames } from '../spec/index.ts';
import { readCluster } from './cluster.test-support.ts';
import { findEvidence } from './evidence.ts';
import { assessOutgoingPods, assessRollout } from './rollout-health.ts';
import type { RolloutInput } from './types.ts';

const nowMs = Date.UTC(2031, 0, 1, 0, 0, 59);
const crashLoop = 'restarts=3 waiting=CrashLoopBackOff last=Error/3';

function withRevision<Kind extends KubeObject>(object: Kind, revision: number): Kind {
  const annotations = { ...object.metadata.annotations, [annotationNames.revision]: `${revision}` };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** The replica sets have the revisions 1 and 2, and the Deployment already has 3. */
function createRollout(pods: string, state = ''): RolloutInput {
  const input = readCluster(
    `deployment replicas=1 current=2 updated=1 ${state}\nrs old revision=1\nrs new revision=2\n${pods}`,
  );
  return {
    ...input,
    deployment: withRevision(required(input.deployment, 'the deployment'), 3),
    replicaSets: input.replicaSets.map((each, index) => withRevision(each, index + 1)),
  };
}

const find = (input: RolloutInput) => findEvidence(input, assessRollout(input, nowMs));
const findOutgoing = (input: RolloutInput, { isRollback = false, atMs = nowMs } = {}) =>
  findEvidence(input, assessOutgoingPods(input, atMs, { isRollback }));

it.each([
  [`web ${crashLoop}`, 3, { container: 'web', previous: true }],
  ['web terminated=OOMKilled/137', 137, { container: 'web', previous: false }],
  [`migrate init ${crashLoop}`, 3, { container: 'migrate', previous: true }],
  [`web running ready\ncontainer a proxy ${crashLoop}`, 3, { container: 'proxy' }],
  ['web waiting=ImagePullBackOff', null, null],
])("has the exit code, the log and the pod's revision for %j", (containers, exitCode, run) => {
  const input = createRollout(`pod a of=new\ncontainer a ${containers}`);
  expect(find(input)).toMatchObject({ revision: 2, cause: { exitCode }, run });
});

it("doesn't blame a rollout for the crashes of old pods", () => {
  const input = createRollout(`pod a of=old\ncontainer a web ${crashLoop}\npod b of=new`);
  expect([find(input), findOutgoing(input)]).toEqual([null, null]);
});

it.each(['', 'paused', 'generation=2'])('counts a first exit once the pods go: %j', (state) => {
  const input = createRollout('pod a of=new created=55\ncontainer a web terminated=Error/1', state);
  expect(find(input)).toBeNull();
  expect(findOutgoing(input)).toMatchObject({ revision: 2, cause: { exitCode: 1 } });
});

const neverListens = `pod a of=new
container a web running started=50
event a Unhealthy at=55 :: Readiness probe failed: connection refused`;

it.each([
  ['a rollback', { isRollback: true }, 'Starting'],
  ['any change after a minute', { atMs: nowMs + 60_000 }, 'NotReady'],
])('has the cause and the log of a pod that never listens, before %s', (_name, options, reason) => {
  expect(findOutgoing(createRollout(neverListens), options)).toMatchObject({
    revision: 2,
    cause: { reason, message: expect.stringContaining('connection refused'), exitCode: null },
    run: { pod: 'a', container: 'web', previous: false, exit: null },
  });
});

it("doesn't blame a starting pod that a quick second change replaces", () => {
  expect(findOutgoing(createRollout(neverListens))).toBeNull();
});

it.each([
  ['pod a of=new created=55\ncontainer a web waiting=ErrImagePull', 'ErrImagePull'],
  ['pod a of=new phase=Failed reason=Evicted', undefined],
  [
    'pod a of=new\npod-condition a Ready=True\ncontainer a web running ready started=58 probes=liveness',
    undefined,
  ],
])('before a rollback, only blames pods that are still trying to get ready: %j', (pods, reason) => {
  expect(findOutgoing(createRollout(pods), { isRollback: true })?.cause.reason).toBe(reason);
});

it('keeps the termination message out of the health', () => {
  const input = createRollout(`pod a of=new\ncontainer a web ${crashLoop}`);
  const exit = input.pods[0]?.status?.containerStatuses?.[0]?.lastState?.terminated;
  Object.assign(required(exit, 'the exit'), { message: 'password hunter2' });
  expect(assessRollout(input, nowMs).message).not.toContain('hunter2');
  expect(find(input)?.run?.exit?.message).toContain('hunter2');
});

it("keeps the output of a probe's command out of the cause", () => {
  const input = createRollout(`pod a of=new
container a web ${crashLoop}
event a Killing normal at=1 :: Container web failed liveness probe
event a Unhealthy at=1 :: Liveness probe failed: password hunter2`);
  const container = required(input.pods[0]?.spec?.containers[0], 'the container');
  Object.assign(container, { livenessProbe: { exec: { command: ['check'] } } });
  expect(find(input)?.cause).toEqual({
    reason: 'LivenessProbeFailed',
    message: 'Pod a: container web was stopped because its liveness probe failed (3 restarts)',
    exitCode: 3,
  });
});

it('keeps the output of a postStart hook out of the cause', () => {
  const input = createRollout(`pod a of=new
container a web waiting=PostStartHookError`);
  const waiting = input.pods[0]?.status?.containerStatuses?.[0]?.state?.waiting;
  Object.assign(required(waiting, 'the state'), { message: 'password hunter2' });
  expect(assessRollout(input, nowMs).message).toContain('hunter2');
  expect(find(input)?.cause).toMatchObject({ reason: 'PostStartHookError' });
  expect(JSON.stringify(find(input))).not.toContain('hunter2');
});

it.each([
  ['pod a of=new\ncontainer a web waiting=CreateContainerConfigError', { name: 'keys' }],
  ['pod a of=new\ncontainer a web waiting=PostStartHookError', undefined],
])("only takes a missing Secret from the kubelet's own words: %j", (pods, missingSecret) => {
  const input = createRollout(pods);
  const waiting = input.pods[0]?.status?.containerStatuses?.[0]?.state?.waiting;
  Object.assign(required(waiting, 'the state'), { message: 'secret "keys" not found' });
  expect(assessRollout(input, nowMs).facts?.missingSecret).toEqual(missingSecret);
});
