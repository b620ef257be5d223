/**
 * Two or three regions, which are lost as a whole. Most runs simulate only the Raft engine, because
 * they are fast. The others simulate whole lock managers with clients, and regions also lose their
 * disks, or are upgraded as a whole.
 */
import { LockRun } from '../locks/lock-scenario.ts';
import { RaftRun } from '../raft/raft-scenario.ts';
import type { Scenario } from '../scenario.ts';
import { drawLayout } from './region-layout.ts';

const lockShare = 0.1;

export const regionScenario: Scenario = {
  name: 'regions',
  bugs: ['speakForRegion'],
  run: (world, options) => {
    const random = world.random.child('regions');
    const layout = drawLayout(random);
    const Run = random.chance(lockShare) ? LockRun : RaftRun;
    return new Run(world, options, layout).run();
  },
};
