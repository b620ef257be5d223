/** The names of the fields that Kubernetes has in each part of a pod. */
import { podSchema } from './gen/schema.ts';

const getNames = (type: keyof typeof podSchema): ReadonlySet<string> =>
  new Set(Object.keys(podSchema[type].properties));

export const podNames = getNames('PodSpec');
export const containerNames = getNames('Container');
export const podSecurityNames = getNames('PodSecurityContext');
export const mountNames = getNames('VolumeMount');
