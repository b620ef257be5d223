/** The processes of the upgrade test and the soak test. Pure. */

/** The single pod is the second replica of the four apps. */
export const members = [
  { name: 'api', app: 'api' },
  { name: 'worker', app: 'worker' },
  { name: 'watcher', app: 'watcher' },
  { name: 'reconciler', app: 'reconciler' },
  { name: 'single-pod', app: 'single-pod' },
  { name: 'consumer-0', app: 'lease-consumer' },
  { name: 'consumer-1', app: 'lease-consumer' },
  { name: 'lockmgr-0', app: 'lockmgr-node' },
  { name: 'lockmgr-1', app: 'lockmgr-node' },
  { name: 'lockmgr-2', app: 'lockmgr-node' },
] as const;
export type Member = (typeof members)[number];
