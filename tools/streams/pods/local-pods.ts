/**
 * The consumers of `make run ONLY=streams`, which has no Kubernetes. A file has their number. Like
 * any consumer outside Kubernetes, each reads that number once, from WORKER_COUNT. So when the
 * number changes, all consumers are replaced.
 */
import { existsSync } from 'node:fs';
import { readReplicas, writeReplicas } from '@windlass/tool-stack';
import type { StreamsSettings } from '../fleet/settings.ts';
import type { PodSeen } from './plan.ts';
import type { PodListener, PodSource } from './pod-source.ts';
import { podGraceMs } from './stateful-set.ts';

/** How soon a new number is noticed. */
const pollMs = 200;

export function openLocalPods(settings: StreamsSettings, replicasFile: string): PodSource {
  if (!existsSync(replicasFile)) writeReplicas(replicasFile, settings.initialReplicas);
  let pods: readonly PodSeen[] = [];
  let timer: NodeJS.Timeout | undefined;

  function replacePods(listener: PodListener): void {
    const replicas = readReplicas(replicasFile);
    if (replicas === pods.length) return;
    const oldPods = pods;
    pods = listPods(settings.statefulSetName, replicas);
    for (const pod of pods) listener.sawPod(pod);
    for (const pod of oldPods) listener.podGone(pod);
  }

  return {
    follow: (listener) => {
      replacePods(listener);
      timer = setInterval(() => replacePods(listener), pollMs);
    },
    readReplicas: async () => readReplicas(replicasFile),
    getEnvironment: () => ({ WORKER_COUNT: String(pods.length) }),
    patchStatus: () => Promise.resolve(),
    close: async () => clearInterval(timer),
  };
}

function listPods(prefix: string, replicas: number): PodSeen[] {
  return Array.from({ length: replicas }, (_unused, index) => {
    const name = `${prefix}-${index}`;
    return { name, uid: `${name} of ${replicas}`, isDeleting: false, graceMs: podGraceMs };
  });
}
