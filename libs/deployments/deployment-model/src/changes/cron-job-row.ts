/** A CronJob for each item of `jobs`. */

import { compareText, toShortHash } from '@windlass/base';
import { type CronJob, type Deployment, labelNames } from '@windlass/kube-model';
import { shortName } from '@windlass/team-model';
import {
  jobLabelNames,
  planDatabaseWait,
  timeoutSecondsDefault,
  toJobLabels,
  toJobSpec,
} from '../jobs/index.ts';
import { compact, type Fields } from '../pod/fields.ts';
import { toPod } from '../pod/index.ts';
import {
  annotationNames,
  containerName,
  isEquivalent,
  ownAnnotations,
  ownLabels,
} from '../spec/index.ts';
import type { DependentRow } from './objects.ts';

/** These don't contain the request ID, which an adoption changes. */
function toCronJobLabels({ identifier }: { readonly identifier: string }) {
  return { [labelNames.name]: shortName(identifier), [jobLabelNames.type]: 'job' };
}

export const cronJobRow: DependentRow<CronJob> = {
  kind: 'CronJob',
  field: 'jobs',
  role: 'pods',
  isAuxiliary: true,
  select: ({ jobs = [] }, identity) => ({
    names: jobs.map(({ name }) => toName(identity.identifier, name)),
    labels: toCronJobLabels(identity),
  }),
  render: (fields, identity, { spec }, settings) => {
    const { jobs = [], labels: userLabels } = fields;
    if (jobs.length === 0) return [];
    const main = containerName(identity);
    const declared = toPod(fields, main).spec;
    const wait = planDatabaseWait(fields, identity.namespace, settings?.databaseWaitImage);
    return jobs.map((job) => {
      const { identifier, namespace, requestId } = identity;
      const options = { ...job, requestId, type: 'job', main } as const;
      const labels = toJobLabels(options);
      return {
        apiVersion: 'batch/v1',
        kind: 'CronJob',
        metadata: {
          name: toName(identifier, job.name),
          namespace,
          labels: {
            ...userLabels,
            ...ownLabels(identity),
            ...labels,
            ...toCronJobLabels(identity),
          },
          // Even with a forged hash, no other deployment can then write to this object.
          annotations: { ...ownAnnotations(identity), [annotationNames.identifier]: identifier },
        },
        spec: {
          schedule: job.schedule,
          timeZone: job.timeZone ?? 'UTC',
          suspend: job.suspend ?? false,
          concurrencyPolicy: 'Forbid',
          failedJobsHistoryLimit: 3,
          jobTemplate: {
            metadata: { labels },
            spec: toJobSpec(spec?.template ?? {}, {
              ...options,
              declared,
              wait,
              selector: spec?.selector,
            }),
          },
        },
      };
    });
  },
  keep: (manifest, { spec }, isPaused) =>
    isPaused && manifest.spec && spec
      ? { ...manifest, spec: { ...manifest.spec, jobTemplate: spec.jobTemplate } }
      : manifest,
  toNamed: ({ spec }, { jobs }) => ({ ...(Boolean(jobs) && spec), jobTemplate: null }),
  // Runs are found by their request ID.
  toAdoptPatch: ({ requestId }) => {
    const metadata = { labels: toJobLabels({ requestId, type: 'job' }) };
    return { metadata, spec: { jobTemplate: { metadata, spec: { template: { metadata } } } } };
  },
};

/** At most 52 characters. The hash tells `web-a` and `b` from `web` and `a-b`. */
function toName(identifier: string, job: string): string {
  const name = shortName(identifier);
  return `${`${name}-${job}`.slice(0, 43)}-${toShortHash(`${name}/${job}`).slice(0, 8)}`;
}

/** An item of a spec's `jobs`. Its other fields come from the cluster, and haven't been validated. */
type CronJobEntry = Fields & { readonly name: string };

/** The items of `jobs` that these CronJobs run, by name, and without defaults. */
export function readCronJobEntries(
  cronJobs: readonly Partial<CronJob>[],
  live: Deployment,
  container: string,
): CronJobEntry[] {
  const containers = live.spec?.template.spec?.containers;
  return cronJobs
    .map(({ metadata, spec }) => {
      const pod = spec?.jobTemplate.spec?.template.spec;
      const {
        name: main,
        command,
        args,
        resources,
      } = pod?.containers.find(({ name }) => name === container) ?? {};
      const shared = containers?.find(({ name }) => name === main)?.resources;
      const seconds = pod?.activeDeadlineSeconds;
      return {
        name: metadata?.labels?.[jobLabelNames.job] ?? '',
        ...compact({
          schedule: spec?.schedule,
          timeZone: spec?.timeZone === 'UTC' ? undefined : spec?.timeZone,
          suspend: spec?.suspend || undefined,
          command,
          args,
          resources: isEquivalent(resources, shared, 'resources') ? undefined : resources,
          timeoutSeconds: seconds === timeoutSecondsDefault.job ? undefined : seconds,
        }),
      };
    })
    .toSorted((left, right) => compareText(left.name, right.name));
}
