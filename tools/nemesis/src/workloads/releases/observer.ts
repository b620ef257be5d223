/** Records the Jobs and images of the releases workload, during the whole run. */
import { pause } from '@windlass/base';
import { jobLabelNames } from '@windlass/deployment-model';
import { cronJobs, deployments, jobs, type KubeClient, listAndWatch, pods } from '@windlass/kube';
import type { ReleaseJob, Releases, Sighting } from './check-releases.ts';

export type Observer = {
  readonly read: () => Promise<Omit<Releases, 'revisions'>>;
  readonly stop: () => Promise<void>;
};

/** Watches have no images, so these are polled. Most releases take several times as long. */
const pollMs = 1_000;
const releases = { namespace: null, labelSelector: `${jobLabelNames.type}=release` };
const scheduled = { namespace: null, labelSelector: `${jobLabelNames.type}=job` };

/** @param prefix of the images; also the key of a label on the Deployments */
export function observeReleases(kube: KubeClient, prefix: string): Observer {
  const stopping = new AbortController();
  const { signal } = stopping;
  const uidsByJob = new Map<string, Set<string>>();
  const watch = listAndWatch({
    ...releases,
    client: kube,
    resource: jobs,
    signal,
    onEvent: ({ name, uid }) => uidsByJob.set(name, new Set(uidsByJob.get(name)).add(uid)),
  });

  const sightings = new Map<string, Sighting>();
  const record = (kind: string, image = '') => {
    if (!image.startsWith(prefix) || sightings.has(`${kind} ${image}`)) return;
    sightings.set(`${kind} ${image}`, { kind, image, atMs: Date.now() });
  };
  const readImages = async () => {
    const own = await kube.listAll(deployments, { namespace: null, labelSelector: prefix, signal });
    for (const { spec } of own.items)
      record('Deployment', spec?.template?.spec?.containers[0]?.image);
    for (const { spec } of (await kube.listAll(cronJobs, { ...scheduled, signal })).items)
      record('CronJob', spec?.jobTemplate?.spec?.template?.spec?.containers[0]?.image);
  };
  // Windlass only keeps the last Jobs of each deployment.
  const known = new Map<string, ReleaseJob>();
  const readJobs = async () => {
    for (const job of await listReleaseJobs(kube, prefix))
      if (!known.get(job.name)?.run) known.set(job.name, job);
    return [...known.values()];
  };
  const polled = (async () => {
    while (!signal.aborted) {
      // The API server is one of the targets of the faults.
      await readImages()
        .then(readJobs)
        .catch(() => undefined);
      await pause(pollMs, signal);
    }
  })();

  return {
    read: async () => {
      // Copied first, so that each image's release is among the Jobs.
      const seen = [...sightings.values()];
      return { sightings: seen, uidsByJob, jobs: await readJobs() };
    },
    stop: async () => {
      stopping.abort();
      await Promise.all([watch.stopped, polled]);
    },
  };
}

async function listReleaseJobs(kube: KubeClient, prefix: string): Promise<readonly ReleaseJob[]> {
  const [jobList, podList] = await Promise.all([
    kube.listAll(jobs, releases),
    kube.listAll(pods, releases),
  ]);
  const statuses = new Map(
    podList.items.map(({ metadata, status }) => [metadata.ownerReferences?.[0]?.uid, status]),
  );
  return jobList.items.flatMap(({ metadata: { name = '', uid }, spec, status }) => {
    const image = spec?.template?.spec?.containers[0]?.image ?? '';
    if (!image.startsWith(prefix)) return [];
    const end = statuses.get(uid)?.containerStatuses?.[0]?.state?.terminated;
    if (end === undefined) return { name, image, run: null };
    const startMs = Date.parse(end.startedAt ?? '');
    // After an outage of the API server, KWOK may finish a pod again, and overwrite its end.
    const ends = [end.finishedAt ?? '', ...(status?.completionTime ? [status.completionTime] : [])];
    const endMs = Math.min(...ends.map(Date.parse));
    return { name, image, run: { startMs, endMs, exitCode: end.exitCode } };
  });
}
