/** The real CloudNativePG operator, for a cluster without containers. Read next: start.ts. */

export { clusters, Phase } from './cluster.ts';
export {
  type CloudNativePg,
  startCloudNativePg,
} from './start.ts';
