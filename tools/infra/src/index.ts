/** Builds the pinned programs once. The local stack calls this before it starts them. */
export {
  type CloudNativePgBuild,
  ensureCloudNativePg,
} from './cloudnative-pg.ts';
export { BuildError, type BuildOptions, ensureParts } from './ensure.ts';
export { createProgress } from './progress.ts';
