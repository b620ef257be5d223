import type { KubeObject } from '@windlass/kube-model';
import { describe, expect, it } from 'vitest';
import { readOwnSpec } from '../adoption/index.ts';
import * as model from '../spec/index.ts';
import { cronJobRow } from './cron-job-row.ts';
import { planRevision } from './plan-revision.ts';
import { identity, live, plan, spec } from './testing/plan.ts';

const nightly = { name: 'nightly', schedule: '0 3 * * *', command: ['bin/report'] };
const scheduled: model.DeploymentSpec = { ...spec, jobs: [nightly] };
const owner = { kind: 'Deployment', uid: 'u-1', controller: true };
const image = 'spec.jobTemplate.spec.template.spec.containers.0.image';

function render(each: model.DeploymentSpec, identifier = 'web'): KubeObject[] {
  const who = { ...identity, identifier };
  return cronJobRow
    .render(each, who, live(model.toDeployment(each, who)))
    .map((object) => live(object, { metadata: { ownerReferences: [owner] } }));
}

const getName = (identifier: string, name: string) =>
  render({ ...spec, jobs: [{ ...nightly, name }] }, identifier)[0]?.metadata.name ?? '';

/** The CronJobs after the change. */
function change(patch: object, before = scheduled, cronJobs = render(before), edit = {}) {
  const desired = model.applyMergePatch(before, patch) as model.DeploymentSpec;
  const result = plan(
    { patch, spec: desired, applied: { revision: 1, spec: before } },
    {
      deployment: live(model.toDeployment(before, identity), edit),
      dependents: { CronJob: cronJobs },
    },
  );
  if (result.kind !== 'calls') throw new Error(result.message);
  return result.calls.flatMap((call) => {
    if (call.kind !== 'CronJob') return [];
    if (call.verb === 'patch') return model.applyMergePatch(cronJobs[0], call.patch);
    return call.verb === 'create' ? call.object : call.verb;
  });
}

describe('a CronJob', () => {
  it('has a short name that no other deployment gets', () => {
    const long = 'a'.repeat(62);
    const names = [
      getName('web-a', 'b'),
      getName('web', 'a-b'),
      getName(`${long}a.shop`, `${long}a`),
      getName(`${long}a.shop`, `${long}b`),
      getName(`${long}b.shop`, `${long}a`),
    ];
    expect(new Set(names).size).toBe(5);
    for (const name of names) expect(name).toMatch(/^[a-z][a-z0-9-]{0,50}[a-z0-9]$/);
    // Stored objects have this name, so it must never change.
    expect(getName('web.shop', 'nightly')).toMatchInlineSnapshot(`"web-nightly-80b50c46"`);
  });

  it("is not overwritten if it is another deployment's", () => {
    const forged = live(render(scheduled, 'other')[0] ?? null, {
      metadata: { name: getName('web', 'nightly') },
    });
    expect(() => change({ image: 'b' }, scheduled, [forged])).toThrow('already exists');
  });

  it('gets the merged pod from every revision, and stays suspended by kubectl', () => {
    const suspended = render(scheduled).map((each) => live(each, { spec: { suspend: true } }));
    const edit = { spec: { template: { spec: { containers: [{ name: 'web', image: 'fix' }] } } } };
    const [scaled] = change({ replicas: 0 }, scheduled, suspended, edit);
    expect(scaled).toHaveProperty(image, 'fix');
    expect(scaled).toHaveProperty('spec.suspend', true);
    expect(change({ jobs: [nightly] }, scheduled, suspended)).toHaveProperty(
      '0.spec.suspend',
      false,
    );
  });

  it('gets no limit that others have added to the Deployment', () => {
    const resources = { limits: { cpu: '1', memory: '64Mi' } };
    const edit = { spec: { template: { spec: { containers: [{ name: 'web', resources }] } } } };
    const [changed] = change({ image: 'b' }, scheduled, render(scheduled), edit);
    expect(changed).toHaveProperty(image.replace('image', 'resources'), spec.resources);
  });

  it("never gets Reloader's annotation, and loses one that it has", () => {
    const metadata = { annotations: { 'reloader.stakater.com/auto': 'true' } };
    const reloaded = { ...scheduled, ...metadata };
    expect(JSON.stringify(render(reloaded))).not.toContain('reloader');
    const edit = { spec: { jobTemplate: { spec: { template: { metadata } } } } };
    const older = render(reloaded).map((each) => live(each, edit));
    const [scaled] = change({ replicas: 3 }, reloaded, older);
    expect(scaled).toHaveProperty(image);
    expect(JSON.stringify(scaled)).not.toContain('reloader');
  });

  it('keeps its pod while paused, but follows its schedule', () => {
    const paused = { ...scheduled, paused: true };
    const jobs = [
      { ...nightly, suspend: true },
      { ...nightly, name: 'new' },
    ];
    const [kept, ...others] = change({ image: 'b', jobs }, paused);
    expect(kept).toHaveProperty(image, spec.image);
    expect(kept).toHaveProperty('spec.suspend', true);
    expect(others).toEqual([]);
    const resumed = change({ paused: null }, { ...paused, image: 'b', jobs }, render(paused));
    expect(resumed).toHaveProperty(`0.${image}`, 'b');
    expect(resumed).toHaveProperty(`1.${image}`, 'b');
  });

  it('is deleted if its job is renamed or removed', () => {
    const renamed = change({ jobs: [{ ...nightly, name: 'daily' }] });
    expect(renamed).toMatchObject([{ metadata: { name: getName('web', 'daily') } }, 'delete']);
    expect(change({ jobs: null })).toEqual(['delete']);
  });

  it('is read back for a takeover, and then labels its runs with the new request', () => {
    const resources = { limits: { cpu: '2' } };
    const other = {
      name: 'z',
      timeZone: 'Asia/Tokyo',
      suspend: true,
      timeoutSeconds: 5,
      resources,
    };
    const both = { ...spec, jobs: [nightly, { ...nightly, ...other }] };
    const deployment = live(model.toDeployment(both, identity));
    const dependents = { CronJob: render(both) };
    expect(readOwnSpec(deployment, 'web', dependents).jobs).toEqual(both.jobs);
    const adoption = {
      identity: { ...identity, requestId: 'r-2' },
      operation: 'ADOPT' as const,
      spec: both,
    };
    const state = { deployment, dependents, isRevisionOurs: true, autoscaler: null };
    expect(
      planRevision(
        { ...adoption, patch: null, uid: null, applied: null },
        { ...state, formerTemplate: null },
      ),
    ).toHaveProperty('calls.1.patch.spec.jobTemplate.metadata.labels', {
      'windlass.dev/job-type': 'job',
      'windlass.dev/request': 'r-2',
    });
  });
});

it('names the fields of invalid jobs', () => {
  const bad = { schedule: '0 25 * * *', timeZone: 'Berlin', resources: { limits: { cpu: 'x' } } };
  const problems = model.checkSpec({ ...spec, jobs: [nightly, { ...nightly, ...bad }] });
  expect(problems.map(({ field }) => field)).toEqual(
    ['name', 'schedule', 'timeZone', 'resources.limits.cpu'].map((name) => `jobs[1].${name}`),
  );
});

it('treats the defaults of a job as no change', () => {
  const explicit = { ...nightly, timeZone: 'UTC', suspend: false, timeoutSeconds: 3_600 };
  expect(model.isSameSpec(scheduled, { ...spec, jobs: [explicit] })).toBe(true);
});
