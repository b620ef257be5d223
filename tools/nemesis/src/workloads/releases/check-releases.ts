/** Checks the releases against the revisions, and against the images in the cluster. Pure. */
import type { Violation } from '../workload.ts';

export type Revision = {
  readonly identifier: string;
  readonly revision: number;
  readonly operation: string;
  readonly status: string;
  readonly image: string;
  /** It repeats the revision before it: a replay, or a repair by the platform. */
  readonly isRepeat: boolean;
};

/** An image is `<identifier>:<tag>`, and each change of the image has a new tag. */
export type ReleaseJob = {
  readonly name: string;
  readonly image: string;
  /** Of its container, rounded down to seconds. Null if it hasn't finished, or its pod is gone. */
  readonly run: { startMs: number; endMs: number; exitCode: number } | null;
};

/** When a Deployment or a CronJob was first seen with an image. It got it no later than that. */
export type Sighting = { readonly kind: string; readonly image: string; readonly atMs: number };

export type Releases = {
  /** Oldest first. */
  readonly revisions: readonly Revision[];
  readonly jobs: readonly ReleaseJob[];
  /** All UIDs that each name of a Job has had. */
  readonly uidsByJob: ReadonlyMap<string, ReadonlySet<string>>;
  readonly sightings: readonly Sighting[];
};

export function checkReleases(releases: Releases): readonly Violation[] {
  return [
    ...findSecondReleases(releases),
    ...findOverlaps(releases),
    ...findEarlyImages(releases),
    ...releases.revisions
      .filter(({ status }) => status === 'OPEN')
      .map((row) => toViolation('stuck', row.image, `revision ${row.revision} is still open`)),
  ];
}

function findSecondReleases({ revisions, jobs, uidsByJob }: Releases): readonly Violation[] {
  const due = listDueImages(revisions);
  return [...Map.groupBy(jobs, ({ image }) => image)].flatMap(([image, own]) => {
    const made = own.reduce((sum, { name }) => sum + (uidsByJob.get(name)?.size ?? 1), 0);
    const allowed = due.filter((each) => each === image).length;
    const detail = `${made} Jobs were created, but ${allowed} revisions needed a release`;
    return made > allowed ? [toViolation('second-release', image, detail, { jobs: own })] : [];
  });
}

/** The image of each revision that may start a Job. After a failure, the next one tries again. */
function listDueImages(revisions: readonly Revision[]): readonly string[] {
  const applied = new Map<string, string>();
  return revisions.flatMap(({ identifier, operation, status, image, isRepeat }) => {
    const isDue = !isRepeat && operation !== 'ROLLBACK' && applied.get(identifier) !== image;
    if (status === 'SUCCESS') applied.set(identifier, image);
    return isDue ? [image] : [];
  });
}

function findOverlaps({ jobs }: Releases): readonly Violation[] {
  const runs = jobs.flatMap(({ run, ...job }) => (run === null ? [] : [{ ...job, ...run }]));
  return [...Map.groupBy(runs, ({ image }) => getIdentifier(image)).values()].flatMap((own) =>
    own
      .toSorted((left, right) => left.startMs - right.startMs || left.endMs - right.endMs)
      .flatMap((run, index, sorted) => {
        const before = sorted[index - 1];
        if (before === undefined || before.endMs <= run.startMs) return [];
        const detail = `${run.name} started before ${before.name} had finished`;
        return [toViolation('two-releases', run.image, detail, { before, run })];
      }),
  );
}

/** Rollbacks need no exception here, because they only return to images that were released. */
function findEarlyImages({ jobs, sightings }: Releases): readonly Violation[] {
  return sightings.flatMap(({ kind, image, atMs }) => {
    const own = jobs.filter((job) => job.image === image);
    if (own.some(({ run }) => run?.exitCode === 0 && run.endMs <= atMs)) return [];
    const detail = `the ${kind} got ${image} before its release had succeeded`;
    return [toViolation('unreleased', image, detail, { atMs, jobs: own })];
  });
}

const getIdentifier = (image: string) => image.split(':')[0] ?? image;

function toViolation(rule: string, image: string, detail: string, fields = {}): Violation {
  return { rule, subject: getIdentifier(image), detail, fields: { image, ...fields } };
}
