/** HTTP servers, based on Fastify. Read next: server.ts, limits.ts, serve-probes.ts. */
export { closeHttpServer, drainConnections } from './close.ts';
export { toFieldProblems } from './field-problems.ts';
export { defaultHttpLimits } from './limits.ts';
export { serveProbes } from './serve-probes.ts';
export { createHttpServer, type Listening, listen } from './server.ts';
export { findExcessValues } from './unsafe-values.ts';
