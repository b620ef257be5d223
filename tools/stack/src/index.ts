/** For tools that work with a running stack. The commands are in main.ts. */
export { getLockAddresses } from './components/lock-managers.ts';
export { type Kubectl, kubectl } from './kubectl.ts';
export { type ConsumerRow, readConsumers, readReplicas, writeReplicas } from './state/consumers.ts';
export { type StackFolder, stackFolder } from './state/folder.ts';
export { readHold } from './state/holds.ts';
export { getComponentApp } from './state/plan.ts';
export { runningState } from './state/stack.ts';
export { ComponentState, type ComponentStatus, type StackState } from './state/state-file.ts';
export { describePartialStack } from './systems.ts';
