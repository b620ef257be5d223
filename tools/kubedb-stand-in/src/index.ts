/** What tools/cloudnative-pg shares with the stand-in. The stand-in itself starts in main.ts. */
export { createServers, type Servers, toServerName } from './servers.ts';
export { installStorageClass, provideVolumes } from './volumes.ts';
export { createWorkQueue } from './work-queue.ts';
