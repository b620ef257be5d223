/** Gets the pinned programs once. The local stack calls this before it starts them. */
export { BuildError } from './build.ts';
export { describeFasterStart } from './conda.ts';
export { ensureParts } from './ensure.ts';
export { createProgress } from './progress.ts';
